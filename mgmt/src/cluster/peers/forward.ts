import type { Duplex } from 'node:stream'
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { refusedOnWitness } from '../../core/api/roles.ts'
import { type ServedBy, servedBy } from '../../core/api/serving.rules.ts'
import { forwardedBy } from '../../core/http/forwarded.ts'
import { allHosts, chooseForVm, type OwnLists } from '../placement/placement.ts'
import { placementTurns } from '../placement/placement.turns.ts'
import { type Choice, namedHost, parseBody, readBody, replay } from './chosen.ts'
import type { PeerClient } from './client.ts'
import { resourceElsewhere } from './elsewhere.ts'
import { callerOf, forwardRequest } from './forward-request.ts'
import type { Others } from './others.ts'
import type { Owners } from './owners.ts'
import type { Revisions } from './revisions.ts'
import { tunnel } from './tunnel.ts'

export interface Forwarding {
  core: Pick<Core, 'owns' | 'store' | 'roles'>
  owners: Owners
  revisions: Revisions
  /** Undefined while this host has no cluster. */
  peers(): PeerClient | undefined
  others(): Others | undefined
  /** The data of this host. */
  own: OwnLists
  /** On a witness: the host that serves the requests for which a host needs pools or VM networks. */
  standIn(): string | undefined
  /** Whether a member responds only in a host network. */
  lacksManagement(hostId: string): boolean
}

/** Only a new connection proves that a host can be reached after its network was changed. */
const needsProof = (url: string) => /^\/api\/v1\/changes\/[^/]+\/actions\/confirm$/.test(url)

/**
 * Forwards each request to the host that it concerns. This hook runs after authentication and before everything else: the
 * body is not read, and the owner stores the records for `Idempotency-Key` and the audit log.
 */
export function forwardRequests(app: FastifyInstance, forwarding: Forwarding): void {
  const { core, owners, revisions, peers, others, own, standIn, lacksManagement } = forwarding
  const routes = new Map<string, ServedBy>()
  const nameOf = (method: string, url: string) => `${method} ${url}`
  app.addHook('onRoute', ({ method, url, config }: RouteOptions) => {
    for (const each of [method].flat()) {
      const by = config?.servedBy ?? servedBy(each, url)
      if (by === undefined) throw new Error(`route ${each} ${url} does not state which host of a cluster serves it`)
      routes.set(nameOf(each, url), by)
    }
  })
  const byOf = ({ method, routeOptions }: FastifyRequest) => routes.get(nameOf(method, routeOptions.url ?? ''))

  const otherHost = async (request: FastifyRequest): Promise<string | undefined> => {
    const { id = '' } = request.params as { id?: string }
    const [, , , collection = ''] = request.url.split('/', 4)
    const by = byOf(request)
    if (by === 'named') {
      const { hostId } = request.query as { hostId?: unknown }
      if (typeof hostId !== 'string' || core.owns({ hostId })) return undefined
      // This host must not carry out the request in place of one that does not respond.
      if (peers()?.knows(hostId) !== true) throw notFound('host', hostId)
      return hostId
    }
    if (by === 'host') return core.owns({ hostId: id }) ? undefined : id
    if (by === 'owner') return (await owners.ofRecord(collection, id)) ?? standIn()
    if (by === 'compute') {
      const hostId = (await request.routeOptions.config.hostOf?.(request)) ?? standIn()
      return hostId === undefined || core.owns({ hostId }) ? undefined : hostId
    }
    if (by === 'holder') return await owners.ofHolding(collection, id)
    return undefined
  }

  app.decorateRequest('listOthers', async function (this: FastifyRequest, kind: string) {
    return forwardedBy(this.raw) === undefined ? ((await others()?.list(kind)) ?? []) : []
  })
  app.decorateRequest('askOthers', async function (this: FastifyRequest, path: string) {
    return forwardedBy(this.raw) === undefined ? ((await others()?.ask(path)) ?? []) : []
  })

  app.decorateRequest('elsewhere', async function (this: FastifyRequest, kind: string, id: string) {
    const client = peers()
    const hostId = client && (await owners.ofRecord(kind, id))
    if (client === undefined || hostId === undefined || !client.knows(hostId)) return undefined
    return resourceElsewhere(client, hostId, { kind, id, caller: callerOf(this) })
  })

  /** A resource can be read without its host, because its record is shared. */
  const fromRecord = async ({ method, url }: FastifyRequest, hostId: string) => {
    const [, kind = '', id = ''] = (method === 'GET' && /^\/api\/v1\/([a-z-]+)\/([^/?]+)$/.exec(url)) || []
    return await others()?.find(hostId, kind, id)
  }

  const tunnels = new Set<Duplex>()
  // The server does not end these connections after the upgrade.
  app.addHook('preClose', done => {
    for (const socket of tunnels) socket.destroy()
    done()
  })

  /** Resolves with whether this host serves the request itself. */
  const isOurs = async (request: FastifyRequest, reply: FastifyReply): Promise<boolean> => {
    const client = peers()
    const hostId = await otherHost(request)
    // A host that is not a member is unknown to the route too, which returns the error.
    if (client === undefined || hostId === undefined || !client.knows(hostId)) return true
    if (needsProof(request.url) && lacksManagement(hostId)) {
      const problem = `The host ${client.nameOf(hostId)} is not responding on the management network.`
      throw new ApiError('unavailable', `${problem} Try again, or confirm the change at its own address.`)
    }
    if (request.ws) await tunnel(client, hostId, { request, reply }, tunnels)
    else {
      try {
        await forwardRequest(
          client,
          hostId,
          { request, reply },
          { revisions, freshConnection: needsProof(request.url) },
        )
      } catch (error) {
        const item = client.contacts.of(hostId).responds ? undefined : await fromRecord(request, hostId)
        if (item === undefined) throw error
        reply.send(item)
      }
    }
    return false
  }

  const staysHere = (request: FastifyRequest) => peers() === undefined || forwardedBy(request.raw) !== undefined
  const namesHost = ({ query }: FastifyRequest) => typeof query === 'object' && query !== null && 'hostId' in query

  const all = allHosts(own, others)
  const waitForTurn = placementTurns(core.store)

  app.decorateRequest('placedBecause', undefined)
  app.addHook('onRequest', (request, reply, done) => {
    request.placedBecause = forwardedBy(request.raw)?.because
    if (staysHere(request) && !namesHost(request)) return done()
    const by = byOf(request)
    if (by === undefined || by === 'any' || by === 'chosen') return done()
    if (by === 'named' ? !namesHost(request) : staysHere(request)) return done()
    isOurs(request, reply).then(ours => ours && done(), done)
  })

  app.addHook('preParsing', (request, reply, payload, done) => {
    const client = peers()
    if (client === undefined || staysHere(request) || byOf(request) !== 'chosen') return done(null, payload)
    const choose = async () => {
      const body = await readBody(payload, request.routeOptions.bodyLimit)
      const wanted = parseBody(body)
      await request.resolveNames?.(wanted)
      await request.assignProject?.(wanted)
      const isVm = request.routeOptions.url === '/api/v1/vms'
      const hostId = await request.routeOptions.config.hostOf?.(request, wanted)
      const named = hostId === undefined ? await namedHost(wanted, request.query, owners) : { hostId }
      if (named !== undefined && core.roles.isWitness(named.hostId)) throw refusedOnWitness(client.nameOf(named.hostId))
      const standInId = standIn()
      if (isVm) await waitForTurn(wanted, reply.raw)
      const placed = named ?? (isVm ? await chooseForVm(wanted, core.store, all) : undefined)
      const choice: Choice | undefined = placed ?? (standInId === undefined ? undefined : { hostId: standInId })
      request.placedBecause = choice?.because
      // A host that is not a member is unknown to the route too, which returns the error.
      if (choice === undefined || core.owns(choice) || !client.knows(choice.hostId)) return done(null, replay(body))
      await forwardRequest(client, choice.hostId, { request, reply }, { revisions, body, because: choice.because })
    }
    choose().catch(done)
  })
}
