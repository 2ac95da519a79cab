import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { openMetricsArchive } from '../../core/metrics/archive.ts'
import { History, type Point } from '../../core/metrics/history.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import { chartedMetrics, namedSeries, vmSeriesOf } from './metrics.rules.ts'

test.for([60, 1800, 86_400])('each metric of %d seconds is the same when only its series are read', seconds => {
  const archive = openMetricsArchive(':memory:', pino({ level: 'silent' }))
  onTestFinished(() => archive.close())
  const history = new History(VM_SERIES, archive)
  const end = Math.floor(Date.now() / 1000)
  for (let time = end - 7200; time < end; time += 5) {
    // As after a migration, the archive has more than the memory.
    if (time === end - 900) history.release('a')
    const point = Object.fromEntries(VM_SERIES.map((name, at) => [name, 1 + at * 100 + (time % (at + 7))]))
    history.add(time, new Map([['a', point as Point<(typeof VM_SERIES)[number]>]]))
  }
  const all = namedSeries(history.read('a', seconds, end).series, 2 ** 30)
  for (const metric of chartedMetrics('vms')) {
    const { series } = history.read('a', seconds, end, vmSeriesOf([metric]))
    expect(all[metric]?.length, metric).toBeGreaterThan(9)
    expect(namedSeries(series, 2 ** 30)[metric], metric).toEqual(all[metric])
    expect(Object.values(series).filter(values => values.length > 0).length, metric).toBeLessThan(3)
  }
})
