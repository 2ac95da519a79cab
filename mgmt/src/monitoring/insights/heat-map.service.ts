import { nextTurn } from '../../core/lib/in-slices.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { gridOf, highestRows, rowOf } from './heat-map.rules.ts'
import type { HeatMap, HeatMapQuery, HeatMapRow } from './heat-map.schema.ts'
import { namedSeries } from './metrics.rules.ts'

export type HeatMaps = (target: 'hosts' | 'vms', query: HeatMapQuery & { end: number }) => Promise<HeatMap>

/** The rows of this host, or of its VMs, including those that have stopped since. */
export function createHeatMaps(port: Pick<MonitoringPort, 'hosts' | 'vms' | 'load' | 'vmLoad'>): HeatMaps {
  const subjectsOf = async (target: 'hosts' | 'vms') =>
    target === 'hosts'
      ? port.hosts().map(({ id, name, state }) => ({ id, name, memoryBytes: state.memoryBytes }))
      : (await port.vms()).map(({ id, name, config }) => ({ id, name, memoryBytes: config.memoryMiB * 1024 ** 2 }))

  return async (target, { metric, seconds, end, limit }) => {
    const grid = gridOf(seconds, end, Date.now() / 1000)
    const read = target === 'hosts' ? port.load : port.vmLoad
    const rows: HeatMapRow[] = []
    for (const subject of await subjectsOf(target)) {
      // Reading a week takes milliseconds for each VM, and other requests must not wait for all of them.
      await nextTurn()
      const { timestamps, series } = read(subject.id, end - grid.start, end)
      const row = rowOf(subject, { timestamps, series: namedSeries(series, subject.memoryBytes) }, metric, grid)
      if (row !== undefined) rows.push(row)
    }
    return { start: grid.start, stepSeconds: grid.stepSeconds, items: highestRows(rows, limit), total: rows.length }
  }
}
