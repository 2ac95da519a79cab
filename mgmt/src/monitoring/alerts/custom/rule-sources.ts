import { mapInSlices } from '../../../core/lib/in-slices.ts'
import type { Host } from '../../../host/overview/host.schema.ts'
import { vmSeriesOf } from '../../insights/metrics.rules.ts'
import { pressureOf } from '../../insights/pressure.rules.ts'
import type { MonitoringPort } from '../../monitoring.port.ts'
import type { Source } from '../sources.ts'
import { guestReadings, loadReadings, poolReadings, ruleProblems, type Watched } from './evaluation.rules.ts'

/** A single sample would end the duration of a rule at every dip. */
const AVERAGE_SECONDS = 60

const source = (port: MonitoringPort, resources: () => Promise<Watched[]>): Source => ({
  kinds: ['rule'],
  every: 0,
  async check() {
    const rules = await port.alertRules()
    if (rules.length === 0) return []
    return (await mapInSlices(await resources(), 100, each => ruleProblems(rules, each))).flat()
  },
})

const pools = async (port: MonitoringPort, shared: boolean): Promise<Watched[]> =>
  (await port.pools())
    .filter(({ config }) => Boolean(config.shared) === shared)
    .map(({ id, name, state }) => ({ kind: 'pools', id, name, read: () => poolReadings(state, port.poolTrend(id)) }))

export const hostRules = ({ id, name, state }: Host, port: MonitoringPort): Source =>
  source(port, async () => [
    {
      kind: 'hosts',
      id,
      name,
      read: metrics => loadReadings(port.load(id, AVERAGE_SECONDS), state.memoryBytes, metrics),
    },
  ])

export const vmRules = (port: MonitoringPort): Source =>
  source(port, async () =>
    (await port.vmsIn('running')).map(({ id, name, projectId, config, state }) => ({
      kind: 'vms',
      projectId,
      id,
      name,
      tags: config.tags,
      read(metrics) {
        const recent = metrics.includes('pressurePercent') ? port.vmRecentLoad(id) : undefined
        const load = port.vmLoad(id, AVERAGE_SECONDS, undefined, vmSeriesOf(metrics))
        const readings = loadReadings(load, config.memoryMiB * 1024 ** 2, metrics)
        return { ...readings, ...guestReadings(state.guest), pressurePercent: recent && pressureOf(config, recent) }
      },
    })),
  )

export const poolRules = (port: MonitoringPort, { shared }: { shared: boolean }): Source =>
  source(port, () => pools(port, shared))
