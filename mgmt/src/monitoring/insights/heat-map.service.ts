import { inSlices } from '../../core/lib/in-slices.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { gridOf, highestRows, rowOf } from './heat-map.rules.ts'
import type { HeatMap, HeatMapQuery, HeatMapRow } from './heat-map.schema.ts'
import { namedSeries, vmSeriesOf } from './metrics.rules.ts'

export type HeatMaps = (target: 'hosts' | 'vms', query: HeatMapQuery & { end: number }) => Promise<HeatMap>

/** The rows of this host, or of its VMs, including those that have stopped since. */
export function createHeatMaps(port: Pick<MonitoringPort, 'hosts' | 'vms' | 'load' | 'vmLoad'>): HeatMaps {
  const subjectsOf = async (target: 'hosts' | 'vms') =>
    target === 'hosts'
      ? port.hosts().map(({ id, name, state }) => ({ id, name, memoryBytes: state.memoryBytes }))
      : (await port.vms()).map(({ id, name, config }) => ({ id, name, memoryBytes: config.memoryMiB * 1024 ** 2 }))

  return async (target, { metric, seconds, end, limit }) => {
    const grid = gridOf(seconds, end, Date.now() / 1000)
    const [span, only] = [end - grid.start, vmSeriesOf([metric])]
    const read = (id: string) => (target === 'hosts' ? port.load(id, span, end) : port.vmLoad(id, span, end, only))
    const rows: HeatMapRow[] = []
    for await (const subject of inSlices(await subjectsOf(target), 10)) {
      const { timestamps, series } = read(subject.id)
      const row = rowOf(subject, { timestamps, series: namedSeries(series, subject.memoryBytes) }, metric, grid)
      if (row !== undefined) rows.push(row)
    }
    return { start: grid.start, stepSeconds: grid.stepSeconds, items: highestRows(rows, limit), total: rows.length }
  }
}
