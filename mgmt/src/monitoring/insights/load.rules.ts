import type { Vm } from '../../model/vms/vm.schema.ts'
import type { RecentLoad } from '../monitoring.port.ts'
import type { VmLoad } from './load.schema.ts'
import { findingsOf, memoryPercentOf, pressureOf } from './pressure.rules.ts'

/** Rounded down, so that no figure crosses a threshold. Thousands of them are sent at once. */
const short = (value: number) => (value >= 100 ? Math.floor(value) : Math.floor(value * 10 + 1e-6) / 10)
const figure = (value: number | null) => (value === null ? null : short(value))
const sum = (a: number | null, b: number | null) => (a === null || b === null ? null : a + b)

export function vmLoadOf({ id, name, config, state }: Vm, load: RecentLoad): VmLoad {
  const findings = findingsOf(config, load)
  const operations = sum(load.diskReadOpsPerSecond, load.diskWriteOpsPerSecond)
  const waited = sum(load.diskReadWaitMsPerSecond, load.diskWriteWaitMsPerSecond)
  return {
    id,
    name,
    hostId: state.hostId,
    pressure: short(pressureOf(config, load, findings)),
    cause: findings[0]?.cause ?? null,
    cpuPercent: figure(load.cpuPercent),
    memoryUsedMiB: figure(load.memoryUsedMiB),
    memoryPercent: figure(memoryPercentOf(config, load)),
    cpuWaitPercent: figure(load.cpuWaitPercent),
    memoryWaitPercent: figure(load.memoryWaitPercent),
    diskWaitPercent: figure(load.diskWaitPercent),
    diskLatencyMs: operations === null || waited === null ? null : short(operations === 0 ? 0 : waited / operations),
    diskBytesPerSecond: figure(sum(load.diskReadBytesPerSecond, load.diskWriteBytesPerSecond)),
    diskOpsPerSecond: figure(operations),
    netBytesPerSecond: figure(sum(load.netRxBytesPerSecond, load.netTxBytesPerSecond)),
  }
}

/** The same with only the I/O of its disks in a pool; undefined when it has none there. */
export function vmLoadInPool(vm: Vm, load: RecentLoad, poolId: string): VmLoad | undefined {
  const disks = load.disks.filter(({ id }) => vm.config.disks.some(disk => disk.id === id && disk.poolId === poolId))
  if (disks.length === 0) return undefined
  const total = (of: (disk: (typeof disks)[number]) => number) => disks.reduce((all, disk) => all + of(disk), 0)
  const operations = total(disk => disk.opsPerSecond)
  return {
    ...vmLoadOf(vm, load),
    diskWaitPercent: short(
      Math.min(
        100,
        total(disk => disk.waitPercent),
      ),
    ),
    diskLatencyMs: short(operations === 0 ? 0 : total(disk => disk.latencyMs * disk.opsPerSecond) / operations),
    diskBytesPerSecond: short(total(disk => disk.bytesPerSecond)),
    diskOpsPerSecond: short(operations),
  }
}
