/** An invented past for the demo, so that its charts, heat maps and pool forecasts have something to show. */
import { join } from 'node:path'
import { pino } from 'pino'
import type { Metrics } from '../src/core/api/common.schema.ts'
import { openMetricsArchive } from '../src/core/metrics/archive.ts'
import { HOST_SERIES, VM_SERIES } from '../src/core/metrics/series.rules.ts'
import type { Host } from '../src/host/overview/host.schema.ts'
import type { Vm } from '../src/model/vms/vm.schema.ts'
import { poolSubject } from '../src/monitoring/insights/forecast.service.ts'
import type { Pool } from '../src/storage/storage.schema.ts'
import { hash01 } from '../src/vms/sim/load.ts'
import type { DevApi } from './dev-cluster.ts'

const DAY = 86_400
const PAST = 7 * DAY
const STEP = 300
/** Of a shared pool, as a share of what it holds now. */
const GROWTH_PER_DAY = 0.08

type Subject = { id: string; valuesAt(secondsAgo: number): number[] }

/** The current load, varied by a daily and an hourly wave. */
async function loadOf(api: DevApi, kind: 'hosts' | 'vms', id: string): Promise<Subject> {
  const current = await api.until(async () => {
    const { series } = await api.call<Metrics>('GET', `/${kind}/${id}/metrics?seconds=60`)
    return typeof series.cpuPercent?.at(-1) === 'number' ? series : undefined
  })
  const valuesAt = (ago: number) => {
    const wave = 0.3 * (Math.cos((2 * Math.PI * ago) / DAY) - 1) + 0.2 * Math.sin(ago / (400 + 900 * hash01(id)))
    return (kind === 'hosts' ? HOST_SERIES : VM_SERIES).map(
      name => (current[name]?.at(-1) ?? Number.NaN) * (1 + (name.startsWith('memory') ? wave / 8 : wave)),
    )
  }
  return { id, valuesAt }
}

const usageOf = ({ id, config, state }: Pool): Subject => ({
  id: poolSubject(id),
  valuesAt: ago => [state.usedBytes * (1 - (config.shared ? (GROWTH_PER_DAY * ago) / DAY : 0))],
})

/** Writes into the archives of the running hosts, whose directories are in `stateDir`. */
export async function addDevHistory(api: DevApi, stateDir: string): Promise<void> {
  const list = async <T>(path: string) => (await api.until(() => api.call<{ items: T[] }>('GET', path))).items
  const [hosts, vms, pools] = await Promise.all([list<Host>('/hosts'), list<Vm>('/vms'), list<Pool>('/pools')])
  for (const host of hosts) {
    const running = vms.filter(({ state }) => state.hostId === host.id && state.power === 'running')
    const subjects = await Promise.all([
      loadOf(api, 'hosts', host.id),
      ...running.map(({ id }) => loadOf(api, 'vms', id)),
      ...pools.filter(({ config }) => config.shared || config.hostId === host.id).map(usageOf),
    ])
    const archive = openMetricsArchive(join(stateDir, host.name, 'state', 'metrics.db'), pino({ level: 'warn' }))
    const now = Math.round(Date.now() / 1000)
    for (let ago = PAST; ago >= 0; ago -= STEP)
      for (const { id, valuesAt } of subjects) archive.add(id, now - ago, valuesAt(ago))
    archive.close()
  }
}
