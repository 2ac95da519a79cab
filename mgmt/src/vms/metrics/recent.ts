import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { DiskRates, RecentLoad } from '../../monitoring/monitoring.port.ts'
import type { DiskSample } from '../vm.driver.ts'
import type { VmPoint } from './series.ts'

/** A minute, at one sample every five seconds. */
const MOST = 12
/** A single sample says too little about a VM. */
const LEAST = 2

interface Entry {
  /** Unix milliseconds. */
  at: number
  point: VmPoint
  disks: readonly DiskSample[]
}

/** The last samples of a VM, all taken under the same limits. */
export interface Trail {
  readonly config: VmConfig
  readonly entries: Entry[]
}

const tuningOf = ({ cpus, memoryMiB, cpuLimitPercent, cpuPriority, disks }: VmConfig): string =>
  JSON.stringify([cpus, memoryMiB, cpuLimitPercent, cpuPriority, disks.map(({ limits }) => limits)])

/** The waiting that a lifted limit had caused would be blamed on the host or the pool. */
const isCurrent = (trail: Trail, config: VmConfig) =>
  trail.config === config || tuningOf(trail.config) === tuningOf(config)

/** Adds to the trail in place, as `updateReadings` does. */
export function extendTrail(trail: Trail | undefined, config: VmConfig, entry: Entry): Trail {
  if (trail === undefined) return { config, entries: [entry] }
  // The limits changed during this sample.
  if (!isCurrent(trail, config)) return { config, entries: [] }
  if (trail.entries.push(entry) > MOST) trail.entries.shift()
  return trail.config === config ? trail : { ...trail, config }
}

function ratesOf(entries: readonly Entry[], id: string): DiskRates[] {
  const seen = entries.flatMap(({ at, disks }) => disks.filter(disk => disk.id === id).map(disk => ({ at, ...disk })))
  const [first] = seen
  const last = seen.at(-1)
  if (first === undefined || last === undefined || last.at <= first.at || last.ops < first.ops) return []
  const seconds = (last.at - first.at) / 1000
  const ops = last.ops - first.ops
  const waitMs = last.waitMs - first.waitMs
  const requests = ops + last.flushes - first.flushes
  return [
    {
      id,
      opsPerSecond: ops / seconds,
      bytesPerSecond: (last.bytes - first.bytes) / seconds,
      latencyMs: requests === 0 ? 0 : waitMs / requests,
      waitPercent: Math.min(100, waitMs / seconds / 10),
    },
  ]
}

/** A loop, because the dashboard asks for each series of thousands of VMs. */
function averageOf(entries: readonly Entry[], name: keyof VmPoint): number | null {
  let sum = 0
  let count = 0
  for (const { point } of entries) {
    const value = point[name]
    if (Number.isNaN(value)) continue
    sum += value
    count += 1
  }
  return count === 0 ? null : sum / count
}

/** Undefined until there are enough samples under the current limits. */
export function recentLoad(trail: Trail | undefined, config: VmConfig | undefined): RecentLoad | undefined {
  if (trail === undefined || config === undefined || !isCurrent(trail, config)) return undefined
  const { entries } = trail
  if (entries.length < LEAST) return undefined
  const load = { disks: config.disks.flatMap(({ id }) => ratesOf(entries, id)) } as RecentLoad
  for (const name of VM_SERIES) load[name] = averageOf(entries, name)
  return load
}
