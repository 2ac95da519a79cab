import { createServer, type Server } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Identity } from '../../core/http/authentication.ts'
import { passUpgrade } from '../../core/http/upgrades.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { replicationKind } from '../../disaster-recovery/replication/replication.kind.ts'
import { standbyKind } from '../../disaster-recovery/standby/standby.kind.ts'
import type { Session } from '../link/session.ts'
import { grantsNoAccess, whyTooOld } from '../site.rules.ts'
import { SiteRole } from '../site.schema.ts'
import type { SiteStore } from '../site.store.ts'
import { homeOf, lowerRole, visitorOf } from './access.rules.ts'

/** The name of a channel that carries one HTTP request. */
export const API_CHANNEL = 'api'
const API = '/api/v1'

/** The other site vouches for these. */
const Visitor = z.object({ user: z.string().regex(/^\P{Cc}{1,300}$/u), role: SiteRole })
export type Visitor = z.infer<typeof Visitor>

const onlyThere = () =>
  new ApiError(
    'forbidden',
    'A link does not allow this. To manage accounts, keys, new hosts and other sites, log in at that site itself.',
  )

/** The sites that a request names, and the one at the other end of a replica that it changes. */
async function sitesIn({ store }: Pick<Core, 'store'>, request: FastifyRequest): Promise<unknown[]> {
  const named = [request.body, request.query].map(each => Object(each).siteId)
  const { id } = request.params as { id: string }
  const changes = ({ name }: { name: string }) =>
    request.method !== 'GET' && request.routeOptions.url?.startsWith(`${API}/${name}/:id`)
  if (changes(replicationKind)) named.push((await readKind(store, replicationKind).get(id))?.config.siteId)
  if (changes(standbyKind)) named.push((await readKind(store, standbyKind).get(id))?.config.replication?.siteId)
  return named
}

/** Serves the requests of other sites' users with the same application as all others. */
export function createVisitors(core: Pick<Core, 'store'>, store: SiteStore, ownName: () => Promise<string>) {
  const visits = new WeakMap<object, Identity & { session: Session }>()
  let server: Server | undefined

  const isOpen = ({ routeOptions: { url, config }, params, principal }: FastifyRequest) => {
    // The handler of unknown paths.
    if (url === undefined || config.permission === undefined) return true
    if (url.startsWith(`${API}/sites/:id`) && (params as { id: string }).id !== homeOf(principal)) return false
    return config.sites === 'open'
  }

  return {
    /** Credentials in the headers of a visitor count for nothing. */
    identify: (socket: object): Identity | undefined => visits.get(socket),

    serve(siteId: string, channel: Duplex, claim: unknown, session: Session): void {
      const { user, role: atHome } = Visitor.parse(claim)
      const currentRole = () => {
        if (whyTooOld(store.contactOf(siteId)?.report)) return 'none'
        const granted = store.linked(siteId)?.config.accepts.role
        return granted ? lowerRole(granted, atHome) : 'none'
      }
      const principal = visitorOf(store.require(siteId), user, currentRole())
      visits.set(channel, { principal, session, alive: () => !channel.destroyed && currentRole() === principal.role })
      // The audit log and the limits of each address read these of a socket.
      server?.emit('connection', Object.assign(channel, { remoteAddress: session.remoteAddress, localPort: 0 }))
    },

    /** To be called before authentication. */
    attach(app: FastifyInstance, upgrades: Server): void {
      server = createServer((request, response) => app.routing(request, response))
      server.on('upgrade', (request, channel, head) => passUpgrade(upgrades, request, channel as Socket, head))

      app.addHook('onRequest', (request, _reply, done) => {
        const visit = visits.get(request.raw.socket)
        if (visit === undefined) return done()
        request.principal = visit.principal
        // A pending change is confirmed over a connection that is newer than the change.
        request.connectedAtMs = () => visit.session.connectedAtMs
        request.endConnection = visit.session.retire
        if (visit.principal.role === 'none') ownName().then(grantsNoAccess).then(done, done)
        else done(isOpen(request) ? undefined : onlyThere())
      })
      // Also on a host that the request was forwarded to, because only that one reads the body.
      app.addHook('preHandler', (request, _reply, done) => {
        const home = homeOf(request.principal)
        if (home === undefined) return done()
        sitesIn(core, request).then(ids => done(ids.some(id => (id ?? home) !== home) ? onlyThere() : undefined), done)
      })
    },
  }
}
