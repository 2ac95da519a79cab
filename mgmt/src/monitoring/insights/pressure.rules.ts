import type { VmShownConfig } from '../../model/vms/vm.schema.ts'
import type { DiskRates, RecentLoad } from '../monitoring.port.ts'

/* What holds a VM back. The UI uses this too. Pure. */

export const CAUSES = {
  'guest-memory': 'Swapping',
  'cpu-limit': 'At its CPU limit',
  'disk-limit': 'At its disk limit',
  'cpu-contention': 'Waits for CPU',
  'host-memory': 'Waits for memory',
  'disk-latency': 'Waits for disk',
  'cpu-busy': 'Uses all its CPUs',
} as const
export type Cause = keyof typeof CAUSES
export const CAUSE_NAMES = Object.keys(CAUSES) as Cause[]

/** Of the pressure, and of the share of time that a VM waits. */
export const SLOW_FROM = 10
export const BAD_FROM = 30

const MIB = 1024 ** 2
/** An average stays a little below the limit that caps it. */
const AT_LIMIT_PERCENT = 90
/** A healthy hard disk responds within this time. */
const SLOW_DISK_MS = 20
const SWAPPING_BYTES_PER_SECOND = MIB
/** A guest with more free memory is only reading back what it swapped out earlier. */
const SHORT_OF_MEMORY_PERCENT = 80

/** Swapping causes disk I/O, and a limit causes waiting: those with a lower rank explain the others. */
const RANKS: Record<Cause, number> = {
  'guest-memory': 0,
  'cpu-limit': 1,
  'disk-limit': 1,
  'cpu-contention': 2,
  'host-memory': 2,
  'disk-latency': 2,
  'cpu-busy': 3,
}

export type Limited = Pick<VmShownConfig, 'memoryMiB' | 'cpuLimitPercent' | 'disks'>

export interface Finding {
  cause: Cause
  pressure: number
  /** For the causes that concern a disk. */
  disk?: DiskRates
}

export const memoryPercentOf = ({ memoryMiB }: Limited, { memoryUsedMiB }: RecentLoad): number | null =>
  memoryUsedMiB === null ? null : Math.min(100, (100 * memoryUsedMiB) / memoryMiB)

/** The limits of a disk with how much of each is used, the tightest first. */
export function diskLimitsOf({ limits = {} }: Limited['disks'][number], rates: DiskRates | undefined) {
  const of = (limit: number | undefined, unit: string, used: number | undefined) =>
    limit === undefined
      ? []
      : [{ limit: `${limit} ${unit}`, usedPercent: used === undefined ? null : (100 * used) / limit }]
  return [
    ...of(limits.iops, 'IOPS', rates?.opsPerSecond),
    ...of(limits.mibPerSecond, 'MiB/s', rates && rates.bytesPerSecond / MIB),
  ].sort((a, b) => (b.usedPercent ?? 0) - (a.usedPercent ?? 0))
}

const found = (cause: Cause, waitPercent: number | null, disk?: DiskRates): Finding[] => [
  { cause, pressure: Math.max(SLOW_FROM, waitPercent ?? 0), ...(disk && { disk }) },
]

function cpuFindings({ cpuLimitPercent = 100 }: Limited, { cpuPercent, cpuWaitPercent }: RecentLoad): Finding[] {
  const isCapped = (100 * (cpuPercent ?? 0)) / cpuLimitPercent >= AT_LIMIT_PERCENT
  if (isCapped && cpuLimitPercent < 100) return found('cpu-limit', cpuWaitPercent)
  if ((cpuWaitPercent ?? 0) >= SLOW_FROM) return found('cpu-contention', cpuWaitPercent)
  return isCapped ? found('cpu-busy', null) : []
}

function memoryFindings(config: Limited, load: RecentLoad): Finding[] {
  const isSwapping =
    (load.swapInBytesPerSecond ?? 0) >= SWAPPING_BYTES_PER_SECOND &&
    (memoryPercentOf(config, load) ?? 0) >= SHORT_OF_MEMORY_PERCENT
  return [
    ...(isSwapping ? found('guest-memory', load.diskWaitPercent) : []),
    ...((load.memoryWaitPercent ?? 0) >= SLOW_FROM ? found('host-memory', load.memoryWaitPercent) : []),
  ]
}

const diskFindings = ({ disks }: Limited, load: RecentLoad): Finding[] =>
  disks.flatMap(disk => {
    const rates = load.disks.find(({ id }) => id === disk.id)
    if (rates === undefined) return []
    const [tightest] = diskLimitsOf(disk, rates)
    if ((tightest?.usedPercent ?? 0) >= AT_LIMIT_PERCENT) return found('disk-limit', rates.waitPercent, rates)
    const isSlow = rates.latencyMs >= SLOW_DISK_MS && rates.waitPercent >= SLOW_FROM
    return isSlow ? found('disk-latency', rates.waitPercent, rates) : []
  })

/** Everything that slows a VM down, the main cause first. A figure that is not reported causes no finding. */
export const findingsOf = (config: Limited, load: RecentLoad): Finding[] =>
  [...cpuFindings(config, load), ...memoryFindings(config, load), ...diskFindings(config, load)].sort(
    (a, b) => RANKS[a.cause] - RANKS[b.cause] || b.pressure - a.pressure,
  )

/** From 0 to 100. Waiting for a disk that responds quickly is work, and does not count. */
export const pressureOf = (config: Limited, load: RecentLoad, findings = findingsOf(config, load)): number =>
  Math.max(load.cpuWaitPercent ?? 0, load.memoryWaitPercent ?? 0, ...findings.map(({ pressure }) => pressure))
