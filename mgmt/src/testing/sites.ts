import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { SiteGrant, SiteStatus } from '../sites/site.schema.ts'
import { type ApiClient, apiClient } from './api-client.ts'
import { type TestApp, type TestAppOptions, testApp } from './app.ts'
import { freePort } from './ports.ts'
import { type Relay, tcpRelay } from './relay.ts'

/** A standalone host on simulated drivers that other sites can reach. `app` and `deps` change with each start. */
export interface TestSite extends TestApp {
  readonly port: number
  /** As an administrator. */
  readonly api: ApiClient
  /** The networks to the sites that it is paired with. */
  readonly relays: Relay[]
  /** Ends the connections to all other sites, and refuses new ones. */
  cut(): void
  restore(): void
  stop(): Promise<void>
  start(): Promise<void>
  restart(): Promise<void>
}

export async function testSite(name: string, options: TestAppOptions = {}): Promise<TestSite> {
  const [directory, port] = await Promise.all([mkdtemp(join(tmpdir(), 'lqx-site-')), freePort()])
  let running: TestApp | undefined
  const boot = async () => {
    running = await testApp({ host: name, directory, tls: true, ...options })
    await running.app.listen({ host: '127.0.0.1', port })
    return running
  }
  const first = await boot()
  const relays: Relay[] = []
  const site: TestSite = {
    ...first,
    port,
    relays,
    api: apiClient({ ...first, send: (...request) => site.send(...request) }, await first.token('administrator')),
    cut() {
      for (const relay of relays) relay.cut()
    },
    restore() {
      for (const relay of relays) relay.restore()
    },
    async stop() {
      await running?.close()
      running = undefined
    },
    async start() {
      const { app, deps, send, logIn } = await boot()
      Object.assign(site, { app, deps, send, logIn })
    },
    async restart() {
      await site.stop()
      await site.start()
    },
    async close() {
      for (const relay of relays) relay.close()
      await site.stop()
      await rm(directory, { recursive: true, force: true })
    },
  }
  return site
}

export async function untilStatus(status: SiteStatus, siteId: string, ...hosts: TestApp[]): Promise<void> {
  const check = () => {
    for (const { deps } of hosts) expect(deps.features.sites.service.find(siteId)?.state).toMatchObject({ status })
  }
  await vi.waitFor(check, { timeout: 60_000 })
}

export const untilConnected = (siteId: string, ...hosts: TestApp[]) => untilStatus('connected', siteId, ...hosts)

async function everything({ api }: TestSite): Promise<SiteGrant> {
  const pools: { id: string }[] = (await api.get('/pools')).items
  return { role: 'administrator', replicas: { poolIds: pools.map(({ id }) => id), maxBytes: null } }
}

/** Has `edge` dial `hub`, and returns the id of the link. By default each grants the other everything. */
export async function pairSites(
  hub: TestSite,
  edge: TestSite,
  { hubAccepts, edgeAccepts }: { hubAccepts?: Partial<SiteGrant>; edgeAccepts?: Partial<SiteGrant> } = {},
): Promise<string> {
  const relay = await tcpRelay(hub.port)
  for (const { relays } of [hub, edge]) relays.push(relay)
  const made = await hub.api.send('POST', '/sites/actions/make-code', {
    accepts: hubAccepts ?? (await everything(hub)),
  })
  expect(made.statusCode, made.body).toBe(200)
  const accepts = edgeAccepts ?? (await everything(edge))
  const paired = await edge.api.send('POST', '/sites', { address: relay.address, code: made.json().code, accepts })
  expect(paired.statusCode, paired.body).toBe(201)
  const { id } = paired.json()
  await untilConnected(id, hub, edge)
  return id
}
