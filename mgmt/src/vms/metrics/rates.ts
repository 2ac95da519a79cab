import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import type { VmCounters } from '../../monitoring/monitoring.port.ts'
import type { VmSample } from '../vm.driver.ts'
import type { VmPoint } from './series.ts'

const COUNTERS = [
  'cpuTimeNs',
  'cpuWaitNs',
  'memoryWaitMs',
  'swapInBytes',
  'diskReadBytes',
  'diskWriteBytes',
  'diskReadOps',
  'diskWriteOps',
  'diskReadWaitMs',
  'diskWriteWaitMs',
  'diskFlushWaitMs',
  'netRxBytes',
  'netTxBytes',
] as const
type Counter = (typeof COUNTERS)[number]

/** The last known value of each counter of a VM, with its time in Unix milliseconds. */
export type Readings = { [K in Counter]?: { at: number; value: number } }

/** True when the VM was restarted, which resets its counters. */
const isNewStart = (before: Readings, { cpuTimeNs }: VmSample): boolean =>
  cpuTimeNs !== null && cpuTimeNs < (before.cpuTimeNs?.value ?? 0)

/**
 * Updates the readings, and returns them. A missing counter keeps its last value; its next increase is then spread over the
 * whole time. New objects would live just long enough to need a full garbage collection.
 */
export function updateReadings(before: Readings, at: number, sample: VmSample): Readings {
  const readings = isNewStart(before, sample) ? {} : before
  for (const counter of COUNTERS) {
    const value = sample[counter]
    if (value === null) continue
    readings[counter] ??= { at, value }
    const reading = readings[counter]
    reading.at = at
    reading.value = value
  }
  return readings
}

/** Rates since the last readings; NaN when not known. Undefined without an earlier sample since the VM was started. */
export function pointSince(before: Readings, at: number, sample: VmSample, cpus: number): VmPoint | undefined {
  if (before.cpuTimeNs === undefined || isNewStart(before, sample)) return undefined
  const rate = (counter: Counter): number => {
    const now = sample[counter]
    const last = before[counter]
    // A sum decreases when a device is removed.
    if (now === null || last === undefined || at <= last.at || now < last.value) return Number.NaN
    return (now - last.value) / ((at - last.at) / 1000)
  }
  return {
    cpuPercent: Math.min(100, rate('cpuTimeNs') / 1e7 / cpus),
    memoryUsedMiB: sample.memoryUsedMiB ?? Number.NaN,
    diskReadBytesPerSecond: rate('diskReadBytes'),
    diskWriteBytesPerSecond: rate('diskWriteBytes'),
    diskReadOpsPerSecond: rate('diskReadOps'),
    diskWriteOpsPerSecond: rate('diskWriteOps'),
    diskReadWaitMsPerSecond: rate('diskReadWaitMs'),
    diskWriteWaitMsPerSecond: rate('diskWriteWaitMs'),
    netRxBytesPerSecond: rate('netRxBytes'),
    netTxBytesPerSecond: rate('netTxBytes'),
    cpuWaitPercent: Math.min(100, rate('cpuWaitNs') / 1e7 / cpus),
    memoryWaitPercent: Math.min(100, rate('memoryWaitMs') / 10),
    // Requests overlap, so their total time is an upper bound of the time in which any was pending.
    diskWaitPercent: Math.min(100, (rate('diskReadWaitMs') + rate('diskWriteWaitMs') + rate('diskFlushWaitMs')) / 10),
    swapInBytesPerSecond: rate('swapInBytes'),
  }
}

/** Replaces missing values of a point by those of an earlier one. */
export function filled(point: VmPoint, earlier: VmPoint | undefined): VmPoint {
  if (earlier === undefined || VM_SERIES.every(name => !Number.isNaN(point[name]))) return point
  const complete = { ...point }
  for (const name of VM_SERIES) if (Number.isNaN(point[name])) complete[name] = earlier[name]
  return complete
}

/** The known counters, with times in seconds. */
export function countersOf({ cpuTimeNs, cpuWaitNs, memoryWaitMs, swapInBytes, ...readings }: Readings): VmCounters {
  const { diskReadBytes, diskWriteBytes, diskReadOps, diskWriteOps, netRxBytes, netTxBytes } = readings
  const others = { diskReadBytes, diskWriteBytes, diskReadOps, diskWriteOps, netRxBytes, netTxBytes, swapInBytes }
  const { diskReadWaitMs: reads, diskWriteWaitMs: writes, diskFlushWaitMs: flushes } = readings
  return {
    ...(cpuTimeNs && { cpuBusySeconds: cpuTimeNs.value / 1e9 }),
    ...(cpuWaitNs && { cpuWaitSeconds: cpuWaitNs.value / 1e9 }),
    ...(memoryWaitMs && { memoryWaitSeconds: memoryWaitMs.value / 1000 }),
    ...(reads && writes && flushes && { diskWaitSeconds: (reads.value + writes.value + flushes.value) / 1000 }),
    ...Object.fromEntries(Object.entries(others).flatMap(([name, known]) => (known ? [[name, known.value]] : []))),
  }
}
