import { setMaxListeners } from 'node:events'
import type { IncomingMessage, Server } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { FastifyInstance } from 'fastify'
import { type AuditLog, outcomeOf } from '../core/http/audit-hook.ts'
import { clientBehind, NO_PROXIES } from '../core/http/client-address.ts'
import { markAuthenticated } from '../core/http/limits.ts'
import { serveProtocol } from '../core/http/upgrades.ts'
import { newId } from '../core/lib/id.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { formerSites } from './former-sites.ts'
import { budgetBySite } from './link/budget.ts'
import { CALL_MS, createCalls, Head, RELAY_PATH, type SiteAudit } from './link/calls.ts'
import { createConnections } from './link/connections.ts'
import { receive } from './link/messages.ts'
import type { Session } from './link/session.ts'
import { LINK_PATH, PROTOCOL } from './link/transport.ts'
import { ownSite } from './own-site.ts'
import { createPairing, PAIRING_PATH } from './pairing.ts'
import { forwardToSites } from './proxy/forward.ts'
import { proxyRoutes } from './proxy/proxy.routes.ts'
import { API_CHANNEL, createVisitors } from './proxy/visitors.ts'
import { siteRoutes } from './site.routes.ts'
import { createSiteService } from './site.service.ts'
import { siteStore } from './site.store.ts'
import type { SitesPort } from './sites.port.ts'
import { type Watch, watchSites } from './watch.ts'

const RETRY_MS = 5_000
const SIM_RETRY_MS = 500
/** For the requests that one site has in progress, each of which counts with its size and a flat amount. */
const SITE_BYTES = 64 * 1024 ** 2
const CHANNEL_BYTES = 96 * 1024

export interface SitesFeature extends Feature<SitesPort>, Pick<ReturnType<typeof createVisitors>, 'identify'> {
  /** Lets other sites connect to the application, and their users send requests. It precedes authentication. */
  attach(app: FastifyInstance, upgrades: Server, audit: AuditLog): void
}

export function sitesFeature(context: FeatureContext, ports: Ports): SitesFeature {
  const { core, setup, sim } = context
  const { peers } = ports
  const workers = core.workers.group()
  const { signal } = workers
  setMaxListeners(0, signal)
  const store = siteStore(core)
  const own = ownSite(context, ports)
  const visitors = createVisitors(core, store, async () => (await own.identity()).name)
  /** This site dials while its features start, but serves other sites no earlier than its own users. */
  const listening = Promise.withResolvers<void>()

  const claimMemory = budgetBySite(SITE_BYTES)
  let auditLog: AuditLog | undefined
  const audit: SiteAudit = (site, { status, from = '', ...entry }) => {
    const outcome = outcomeOf(status)
    try {
      auditLog?.record({ ...entry, who: `site:${site.name}`, from, status, outcome, requestId: newId() })
    } catch (err) {
      core.log.error({ err, action: entry.action }, 'audit record was not written')
    }
  }

  const serve = async (siteId: string, channel: Duplex, session: Session): Promise<void> => {
    using claim = claimMemory(siteId)
    const closed = new Promise(resolve => channel.once('close', resolve))
    const charge = (bytes: number) => claim.take(bytes) || channel.destroy()
    charge(CHANNEL_BYTES)
    const head = await receive(channel, Head, CALL_MS, charge)
    await listening.promise
    if (channel.destroyed) return
    if (head.name === API_CHANNEL) visitors.serve(siteId, channel, head.request, session)
    else await calls.serve(siteId, channel, head, session.lane)
    await closed
  }
  const connections = createConnections({
    store,
    signal,
    serve: (siteId, channel, session) => void serve(siteId, channel, session).catch(() => channel.destroy()),
    onArrived: id => watch.wake(id),
    onLost: id => void (store.contactOf(id)?.status === 'connected' && watch.wake(id)),
  })
  const calls = createCalls({ core, peers, store, connections, audit, signal })
  const retryMs = sim ? SIM_RETRY_MS : RETRY_MS
  const watch: Watch = watchSites({ core, peers, store, connections, calls, workers, retryMs })
  const former = formerSites(core, store)
  const pairing = createPairing({ core, setup, store, former, identity: own.identity, signal })
  const sites = createSiteService({
    core,
    store,
    link: { ...calls.port, probe: calls.probe },
    own,
    former,
    pairing,
    watch,
  })
  peers.serveStreams(calls.serveMember, RELAY_PATH)

  const onChange = (id: string) => {
    if (store.linked(id) === undefined) connections.drop(id)
    watch.wake(id)
  }

  const take = async (server: Server, { url = '' }: IncomingMessage, socket: Socket) => {
    const isOnCustomerPort = socket.localPort !== (server.address() as AddressInfo).port
    if (isOnCustomerPort || !url.startsWith(LINK_PATH)) return void socket.destroy()
    const path = url.slice(LINK_PATH.length)
    if (path !== PAIRING_PATH) return void ((await connections.take(path, socket)) && markAuthenticated(server, socket))
    const from = clientBehind(socket.remoteAddress ?? '', undefined, NO_PROXIES)
    const site = await pairing.take(socket)
    if (site !== undefined) audit(site, { from, action: 'site.pair', target: `sites/${site.id}`, status: 201 })
  }

  return {
    service: {
      ...calls.port,
      list: () => store.all().map(store.view),
      find(id) {
        const site = store.find(id)
        return site && store.view(site)
      },
    },
    routes: [siteRoutes(sites), proxyRoutes(forwardToSites(store, calls))],
    background: { sites: { start: () => store.follow(onChange, signal), close: () => workers.close() } },
    supportData: { sites: sites.list },
    identify: visitors.identify,
    attach(app, upgrades, log) {
      auditLog = log
      visitors.attach(app, upgrades)
      serveProtocol(app.server, PROTOCOL, (request, socket) => {
        take(app.server, request, socket).catch(err => {
          core.log.debug({ err }, 'a connection of a site was refused')
          socket.destroy()
        })
      })
      app.addHook('onListen', async () => listening.resolve())
      app.addHook('preClose', async () => await workers.close())
    },
  }
}
