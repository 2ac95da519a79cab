import type { Logger } from 'pino'
import type { Metrics } from '../../core/api/common.schema.ts'
import type { MetricsArchive } from '../../core/metrics/archive.ts'
import { FINE_SECONDS, History } from '../../core/metrics/history.ts'
import type { VmCounters } from '../../monitoring.port.ts'
import type { VmDriver } from '../vm.driver.ts'
import { countersOf, filled, pointSince, type Readings, readingsAfter } from './rates.ts'
import { VM_SERIES, type VmPoint } from './series.ts'

export interface Sampler {
  /** The latest known values of a running VM. */
  latest(id: string): VmPoint | undefined
  /** The last known counters of a running VM. */
  counters(id: string): VmCounters
  /** The `seconds` before `end`, in Unix seconds, by default now. */
  read(id: string, seconds: number, end?: number): Metrics
  forget(id: string): void
  /** Drops the high-resolution values of the last hour; the archive is not affected. */
  release(id: string): void
  start(): void
  close(): void
}

/**
 * Samples all running VMs every five seconds with one call to the hypervisor, and pauses while none runs. `cpusOf`
 * returns the number of CPUs of a VM, undefined for VMs of other tools.
 */
export function createSampler(
  driver: Pick<VmDriver, 'samples'>,
  { log, metrics }: { log: Logger; metrics: MetricsArchive },
  anyRuns: () => boolean,
  cpusOf: (id: string) => number | undefined,
): Sampler {
  const history = new History(VM_SERIES, metrics)
  let before = new Map<string, Readings>()
  let latest = new Map<string, VmPoint>()
  let busy = false
  let timer: NodeJS.Timeout | undefined

  const tick = async () => {
    if (busy) return
    if (!anyRuns()) {
      before.clear()
      latest.clear()
      return
    }
    busy = true
    try {
      const samples = await driver.samples()
      const at = Date.now()
      const points = new Map<string, VmPoint>()
      const readings = new Map<string, Readings>()
      for (const sample of samples) {
        const [last, cpus] = [before.get(sample.id) ?? {}, cpusOf(sample.id)]
        const point = cpus === undefined ? undefined : pointSince(last, at, sample, cpus)
        if (point !== undefined) points.set(sample.id, point)
        readings.set(sample.id, readingsAfter(last, at, sample))
      }
      before = readings
      latest = new Map([...points].map(([id, point]) => [id, filled(point, latest.get(id))]))
      if (points.size > 0) history.add(Math.round(at / 1000), points)
    } catch (error) {
      log.warn({ err: error }, 'VMs could not be sampled')
    } finally {
      busy = false
    }
  }

  return {
    latest: id => latest.get(id),
    counters: id => countersOf(before.get(id) ?? {}),
    read: (id, seconds, end) => history.read(id, seconds, end),
    forget: id => history.forget(id),
    release: id => history.release(id),
    start() {
      timer = setInterval(() => void tick(), FINE_SECONDS * 1000).unref()
    },
    close: () => clearInterval(timer),
  }
}
