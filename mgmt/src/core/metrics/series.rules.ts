import { DISK_SERIES } from './latency.rules.ts'

/* What is recorded, in storage order: new series are appended. */

const NETWORK_SERIES = ['netRxBytesPerSecond', 'netTxBytesPerSecond'] as const
const WAIT_SERIES = ['cpuWaitPercent', 'memoryWaitPercent', 'diskWaitPercent'] as const

export const HOST_SERIES = ['cpuPercent', 'memoryUsedBytes', ...DISK_SERIES, ...NETWORK_SERIES, ...WAIT_SERIES] as const

export const VM_SERIES = [
  'cpuPercent',
  'memoryUsedMiB',
  ...DISK_SERIES,
  ...NETWORK_SERIES,
  ...WAIT_SERIES,
  'swapInBytesPerSecond',
] as const

export const POOL_SERIES = ['usedBytes'] as const
