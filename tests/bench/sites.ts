import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { putsOf } from '../../mgmt/src/core/kinds/raw-records.ts'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import type { HealthReport } from '../../mgmt/src/host/health/health.schema.ts'
import type { Site, SiteCode } from '../../mgmt/src/sites/site.schema.ts'
import { oneTimeCertificate } from '../../mgmt/src/system/openssl.ts'
import { tcpRelay } from '../../mgmt/src/testing/relay.ts'
import type { ApiClient } from '../lib/api.ts'
import { type SimOptions, SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { cpuMicroseconds } from './cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { load, quantile, type Target } from './load.ts'
import { sized } from './scale.ts'
import { benchSiteStream } from './site-stream.ts'

const ROUND_TRIP_MS = 50
const SITES = sized(100, 5)
const SILENT = SITES / 5
const IDLE_SECONDS = sized(30, 1)
const ROUNDS = sized(11, 1)
const accepts = { role: 'operator', replicas: null }

const portOf = (address: string) => Number(address.split(':').at(-1))
const median = (values: number[]) =>
  quantile(
    values.toSorted((a, b) => a - b),
    0.5,
  )
const sitesOf = async (api: ApiClient) => (await api.get<{ items: Site[] }>('/api/v1/sites')).items
const untilSites = (api: ApiClient, status: Site['state']['status'], count: number) =>
  until(
    `${count} sites are ${status}`,
    async () => (await sitesOf(api)).filter(({ state }) => state.status === status).length === count,
    { deadlineMs: 180_000, everyMs: 50 },
  )

async function start(cleanup: AsyncDisposableStack, name: string, options: SimOptions = {}) {
  const service = await SimService.start({ seed: 5, hosts: [name], validateResponses: false, ...options })
  cleanup.defer(() => service.stop())
  const api = await service.setUp()
  const port = portOf(service.url)
  const distant = async () =>
    cleanup.adopt(await tcpRelay(port, { roundTripMs: ROUND_TRIP_MS }), relay => relay.close())
  const target = (path: string): Target => ({ host: '127.0.0.1', port, path, headers: api.credentials() })
  return { api, pid: service.pid, distant, target }
}
type Started = Awaited<ReturnType<typeof start>>

/** Percent of a core. */
async function idleCpu({ pid }: Started): Promise<number> {
  const before = cpuMicroseconds(pid)
  await delay(IDLE_SECONDS * 1000)
  return (cpuMicroseconds(pid) - before) / IDLE_SECONDS / 10_000
}

async function unused(site: Started): Promise<Figure> {
  const workers = async () =>
    (await site.api.get<HealthReport>('/api/v1/hosts/sim-host/health')).workers.filter(({ name }) =>
      /site|replica|recovery-plan|supersed/.test(name),
    )
  const runs = async () => (await workers()).reduce((sum, worker) => sum + worker.runs, 0)
  const before = await runs()
  const cpu = await idleCpu(site)
  const children = readFileSync(`/proc/${site.pid}/task/${site.pid}/children`, 'utf8').match(/\d+/g)?.length ?? 0
  const note = `in ${IDLE_SECONDS} s, of ${(await workers()).length} workers; ${children} child processes; the simulated service used ${cpu.toFixed(1)} % of a core. Their code is loaded`
  const what = 'a host without sites or replicas: runs of their background work'
  return figure({ key: 'unusedSitesRuns', what, goal: 'none', unit: '', note }, (await runs()) - before, { atMost: 0 })
}

async function pairing(hub: Started, edge: Started): Promise<Figure> {
  const { address } = await hub.distant()
  const since = performance.now()
  const { code } = await hub.api.post<SiteCode>('/api/v1/sites/actions/make-code', { accepts })
  await edge.api.post('/api/v1/sites', { address, code, accepts })
  for (const { api } of [hub, edge]) await untilSites(api, 'connected', 1)
  const note = `from the request for the code until both have the other's summary, ${ROUND_TRIP_MS} ms apart`
  return figure(
    { key: 'sitePairingSeconds', what: 'pairing', goal: '≤ 5 s', unit: 's', note },
    (performance.now() - since) / 1000,
    { atMost: 5 },
  )
}

/** Compared with a client at home that has an open connection to the other site, over an equal network. */
async function request(home: Started, other: Started, direction: 'dials' | 'is dialled'): Promise<Figure> {
  const [site] = await sitesOf(home.api)
  const [vm] = (await other.api.get<{ items: { id: string }[] }>('/api/v1/vms')).items
  const linked = home.target(`/api/v1/sites/${site?.id}/api/vms/${vm?.id}`)
  const direct = { ...other.target(`/api/v1/vms/${vm?.id}`), port: portOf((await other.distant()).address) }
  await load(linked, 16, sized(3, 0.2))
  const [through, straight]: [number[], number[]] = [[], []]
  for (let round = 0; round < ROUNDS; round++) {
    through.push((await load(linked, 1, 0.4)).p50)
    straight.push((await load(direct, 1, 0.4)).p50)
  }
  const note = `${median(through).toFixed(1)} against ${median(straight).toFixed(1)} ms for the same GET sent directly, ${ROUND_TRIP_MS} ms apart, median`
  const what = `a request to a site that ${direction}: time beyond one round trip`
  const key = direction === 'dials' ? 'siteRequestBackMs' : 'siteRequestMs'
  return figure({ key, what, goal: '≤ 5 ms', unit: 'ms', note }, median(through) - median(straight), { atMost: 5 })
}

async function twoSites(): Promise<Figure[]> {
  await using cleanup = new AsyncDisposableStack()
  const [hub, edge] = [await start(cleanup, 'hub'), await start(cleanup, 'edge')]
  return [
    await unused(hub),
    await pairing(hub, edge),
    await request(hub, edge, 'dials'),
    await request(edge, hub, 'is dialled'),
  ]
}

/** All links lead to one other service, each with connections of its own. Pairing refuses that, so they are stored directly. */
async function manySites(): Promise<Figure[]> {
  await using cleanup = new AsyncDisposableStack()
  const ids = Array.from({ length: SITES }, newId)
  const keyPair = await oneTimeCertificate()
  const fingerprint = new X509Certificate(keyPair).fingerprint256
  const withSites = (addressOf: (index: number) => string | null) => async (stateDir: string) => {
    const store = openSqliteStore(join(stateDir, 'state.db'))
    const now = new Date().toISOString()
    const records = ids.map((id, index) => {
      const config = { address: addressOf(index), accepts, keyPair, fingerprint }
      return {
        kind: 'sites',
        id,
        isUnique: false,
        value: { format: 1, name: `site-${index}`, config, createdAt: now, updatedAt: now },
      }
    })
    await store.commit(putsOf(records))
    await store.close()
  }
  const others = await start(cleanup, 'others', { prepare: withSites(() => null) })
  const [good, bad] = [await others.distant(), await others.distant()]
  const hub = await start(cleanup, 'hub', { prepare: withSites(index => (index < SILENT ? bad : good).address) })
  await untilSites(hub.api, 'connected', SITES)
  const cpu = await idleCpu(hub)

  bad.silence()
  const times: number[] = []
  const isNoticed = async () => {
    const since = performance.now()
    const sites = await sitesOf(hub.api)
    times.push(performance.now() - since)
    if (sites.filter(({ state }) => state.summary).length !== SITES) throw new Error('a site has no summary')
    return sites.filter(({ state }) => state.status === 'unreachable').length === SILENT
  }
  await until('the silent sites are noticed', isNoticed, { deadlineMs: 180_000, everyMs: 500 })
  const note = `slowest of ${times.length} lists with all summaries, from when they fall silent until that is noticed; median ${median(times).toFixed(0)} ms; one service plays all other sites`
  const what = `${SITES} sites, ${SILENT} of them silent, listed`
  return [
    figure({ key: 'sitesListedSeconds', what, goal: '≤ 1 s', unit: 's', note }, Math.max(...times) / 1000, {
      atMost: 1,
    }),
    figure(
      {
        key: 'sitesIdleCpu',
        what: `CPU of an idle service with ${SITES} sites`,
        goal: 'none stated',
        unit: '%',
        note: 'of a core',
      },
      cpu,
      null,
    ),
  ]
}

export const benchSites = async (): Promise<Figure[]> => [
  ...(await twoSites()),
  ...(await manySites()),
  await benchSiteStream(),
]
