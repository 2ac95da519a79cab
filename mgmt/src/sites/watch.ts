import type { ContactPort } from '../cluster/cluster.port.ts'
import type { MemberPort } from '../core/api/peers.ts'
import type { Core } from '../core/api/ports.ts'
import { retry } from '../core/lib/retry.ts'
import type { Workers } from '../core/workers/workers.ts'
import type { Calls } from './link/calls.ts'
import type { Connections } from './link/connections.ts'
import { REPORT } from './operations.ts'
import type { Contact, SiteRecord } from './site.kind.ts'
import { whyTooOld } from './site.rules.ts'
import type { SiteStore } from './site.store.ts'

const CHECK_EVERY_MS = 10_000
const RESPONSE_MS = 10_000

export type Watch = ReturnType<typeof watchSites>

/** One host of a cluster holds each link: it keeps the connection, fetches the reports, and shares them. */
export function watchSites(options: {
  core: Pick<Core, 'hostId' | 'roles' | 'log'>
  peers: ContactPort & Pick<MemberPort, 'hostIds'>
  store: SiteStore
  connections: Connections
  calls: Calls
  workers: Workers
  /** Between attempts to reach a site that is not responding. */
  retryMs: number
}) {
  const { core, peers, store, connections, calls, workers, retryMs } = options
  const { hostId } = core

  /** Hosts may disagree for a moment; two holders do no harm. */
  const isHolder = ({ id, config }: SiteRecord) => {
    const responding = peers.hostIds().filter(each => peers.contactOf(each).responds)
    const [first] = responding.filter(each => !core.roles.isWitness(each)).sort()
    if (config.address !== null) return first === hostId
    const { holderId = '', status } = store.storedContactOf(id) ?? {}
    if (!responding.includes(holderId)) return connections.canCall(id) || first === hostId
    return holderId === hostId || (connections.canCall(id) && status !== 'connected')
  }

  const contact = async (site: SiteRecord): Promise<Contact> => {
    const fetchReport = async () => {
      if (site.config.address !== null) await connections.offer(site)
      return await calls.probe(site.id, REPORT, RESPONSE_MS)
    }
    const { status, lastSeenAt = null, report = null } = store.contactOf(site.id) ?? {}
    try {
      // A connection that is being replaced is no outage.
      const attempts = status === 'unreachable' ? 1 : 3
      const fresh = await retry(fetchReport, { attempts, everyMs: 100, forMs: 1_000, signal: workers.signal })
      const problem = whyTooOld(fresh) ?? null
      if (status === 'unreachable' && problem === null) core.log.info({ site: site.name }, 'a site responds again')
      return {
        holderId: hostId,
        status: problem === null ? 'connected' : 'unreachable',
        problem,
        lastSeenAt: new Date().toISOString(),
        report: fresh,
      }
    } catch (error) {
      workers.signal.throwIfAborted()
      const problem = error instanceof Error ? error.message : String(error)
      if (status !== 'unreachable') core.log.warn({ site: site.name, problem }, 'a site is not responding')
      return { holderId: hostId, status: 'unreachable', problem, lastSeenAt, report }
    }
  }

  const checks = workers.addKeyed('sites', {
    title: 'Checking other sites',
    pauseMs: 200,
    maxRetryMs: CHECK_EVERY_MS,
    async run(id, { again }) {
      if (store.find(id) === undefined) return await store.forget(id)
      const site = store.linked(id)
      if (site === undefined) return
      const found = isHolder(site) ? await contact(site) : undefined
      again(found?.status === 'unreachable' ? retryMs : CHECK_EVERY_MS)
      if (store.linked(id) === undefined) return
      if (found !== undefined && isHolder(site)) return await store.note(id, found)
      store.release(id)
      if (site.config.address !== null) connections.withdraw(id)
    },
  })
  workers.add('site-holders', {
    title: 'Taking over the links to other sites',
    on: ['members'],
    when: () => store.all().length > 0,
    run() {
      for (const { id } of store.all()) checks.wake(id)
    },
  })
  return checks
}
