import type { Metrics } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { mapInSlices, stepwise } from '../../core/lib/in-slices.ts'
import { FINE_SECONDS, History } from '../../core/metrics/history.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { RecentLoad, VmCounters } from '../../monitoring/monitoring.port.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import type { VmDriver } from '../vm.driver.ts'
import { countersOf, filled, pointSince, type Readings, updateReadings } from './rates.ts'
import { extendTrail, recentLoad, type Trail } from './recent.ts'
import type { VmPoint } from './series.ts'

const SAMPLE_MS = FINE_SECONDS * 1000
const SLICE = 250

export interface Sampler {
  /** The latest known values of a running VM. */
  latest(id: string): VmPoint | undefined
  /** The last known resident memory of a running VM. */
  residentMiB(id: string): number | undefined
  /** The last known counters of a running VM. */
  counters(id: string): VmCounters
  /** The averages of the last minute, or since its limits were changed. */
  recent(id: string): RecentLoad | undefined
  /** The `seconds` before `end`, in Unix seconds, by default now. */
  read(id: string, seconds: number, end?: number, only?: readonly string[]): Metrics
  forget(id: string): void
  /** Drops the high-resolution values of the last hour; the archive is not affected. */
  release(id: string): void
  start(): void
}

/**
 * Samples all running VMs every five seconds and pauses while none runs. `configOf`
 * returns undefined for VMs of other tools.
 */
export function createSampler(
  driver: Pick<VmDriver, 'samples'>,
  core: Pick<Core, 'metrics' | 'workers'>,
  anyRuns: () => boolean,
  configOf: (id: string) => VmConfig | undefined,
  storage: Pick<StoragePort, 'describeVolume' | 'sharedPools'>,
): Sampler {
  const history = new History(VM_SERIES, core.metrics)
  let before = new Map<string, Readings>()
  let latest = new Map<string, VmPoint>()
  let trails = new Map<string, Trail>()
  let resident = new Map<string, number | undefined>()

  const isCutOff = (id: string) => {
    const poolIds = configOf(id)?.disks.map(({ volumeId }) => storage.describeVolume(volumeId)?.poolId) ?? []
    return storage.sharedPools().some(pool => pool.status === 'offline' && poolIds.includes(pool.id))
  }

  const sampleAll = async () => {
    // The counters are read when the call begins, however long a busy hypervisor then takes.
    const at = Date.now()
    const samples = anyRuns() ? await driver.samples(isCutOff) : []
    const points = new Map<string, VmPoint>()
    const known = new Map<string, VmPoint>()
    const readings = new Map<string, Readings>()
    const longer = new Map<string, Trail>()
    await mapInSlices(samples, SLICE, sample => {
      const last = before.get(sample.id) ?? {}
      const config = configOf(sample.id)
      const point = config && pointSince(last, at, sample, config.cpus)
      if (config !== undefined && point !== undefined) {
        points.set(sample.id, point)
        known.set(sample.id, filled(point, latest.get(sample.id)))
        longer.set(sample.id, extendTrail(trails.get(sample.id), config, { at, point, disks: sample.disks }))
      }
      readings.set(sample.id, updateReadings(last, at, sample))
    })
    before = readings
    trails = longer
    resident = new Map(samples.map(({ id, residentMiB }) => [id, residentMiB ?? resident.get(id)]))
    latest = known
    // The archive is closed after a stop.
    if (points.size > 0 && !core.workers.signal.aborted) await stepwise(history.adding(Math.round(at / 1000), points))
  }

  return {
    latest: id => latest.get(id),
    residentMiB: id => resident.get(id),
    counters: id => countersOf(before.get(id) ?? {}),
    recent: id => recentLoad(trails.get(id), configOf(id)),
    read: (id, seconds, end, only) => history.read(id, seconds, end, only),
    forget: id => history.forget(id),
    release: id => history.release(id),
    start() {
      core.workers.add('vm-metrics', {
        title: 'Measuring the load of VMs',
        everyMs: SAMPLE_MS,
        retryMs: SAMPLE_MS,
        maxRetryMs: SAMPLE_MS,
        // One more run after the last VM has stopped drops its values.
        when: () => before.size > 0 || anyRuns(),
        mayHang: true,
        run: sampleAll,
      })
    },
  }
}
