import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { cachedByKey } from '../../core/lib/cached.ts'
import type { SiteRecord } from '../site.kind.ts'
import { endpointsOf, linkIdOf } from '../site.rules.ts'
import type { SiteStore } from '../site.store.ts'
import { type Lane, type Session, startSession } from './session.ts'
import { accept, dial, fingerprintOf, refuse } from './transport.ts'

/** Two for each host of a large cluster. Beyond this, the oldest one ends. */
const MAX_SESSIONS = 128
/** How long one address is tried alone before the next one joins in. */
const STAGGER_MS = 500

/** What the side that dials does on a connection. A site that accepts none dials in order to serve. */
type Purpose = 'calls' | 'serves'
const PATH = /^([0-9a-f-]{36})\/(control|bulk)\/(calls|serves)$/

function parsePath(path: string) {
  const [, id = '', lane, purpose] = PATH.exec(path) ?? []
  return { id, lane: lane as Lane, purpose: purpose as Purpose }
}

export type Connections = ReturnType<typeof createConnections>

/** The connections between this host and other sites. */
export function createConnections(options: {
  store: SiteStore
  signal: AbortSignal
  serve(siteId: string, channel: Duplex, session: Session): void
  onArrived(siteId: string): void
  onLost(siteId: string): void
}) {
  const { store, signal } = options
  /** By site, oldest first. */
  const sessions = new Map<string, Set<Session>>()
  const sessionsOf = (siteId: string) => [...(sessions.get(siteId) ?? [])]
  const usable = (siteId: string, lane: Lane, here: Purpose) =>
    sessionsOf(siteId).findLast(
      each => each.lane === lane && each.isUsable() && (each.open === undefined) === (here === 'serves'),
    )

  const add = (siteId: string, socket: TLSSocket, lane: Lane, here: Purpose): Session => {
    if (signal.aborted || socket.destroyed || store.linked(siteId) === undefined) {
      socket.destroy()
      throw new Error('The connection was closed.')
    }
    const all = sessions.get(siteId) ?? new Set()
    const session: Session = startSession(socket, {
      lane,
      serve: here === 'serves' ? (channel, from) => options.serve(siteId, channel, from) : undefined,
      onRetired: () => options.onLost(siteId),
      onSilent() {
        // Bulk connections on the same path would take minutes to notice.
        const isBeside = (other: Session) =>
          other.lane === 'bulk' && other.remoteAddress === session.remoteAddress && !other.isResponding()
        for (const each of all) if (each === session || isBeside(each)) each.destroy()
      },
      onClosed() {
        all.delete(session)
        // If the other host has rebooted, the next stream would be the first to find out.
        const dials = typeof store.linked(siteId)?.config.address === 'string'
        if (dials && lane === 'control') for (const each of all) if (each.lane === 'bulk') each.retire()
        if (all.size === 0) sessions.delete(siteId)
        options.onLost(siteId)
      },
    })
    sessions.set(siteId, all.add(session))
    for (const old of [...all].slice(0, -MAX_SESSIONS)) old.destroy()
    return session
  }

  /** The first host of the site that shows the pinned certificate. */
  const dialAny = async ({ id, config }: SiteRecord, path: string): Promise<TLSSocket> => {
    const settled = new AbortController()
    const endpoints = endpointsOf(config.address ?? '', store.contactOf(id)?.report?.endpoints)
    const attempts = endpoints.map(async (endpoint, index) => {
      const cancel = AbortSignal.any([signal, settled.signal])
      await delay(index * STAGGER_MS, undefined, { signal: cancel })
      const socket = await dial(endpoint, path, config.keyPair, cancel)
      if (cancel.aborted || fingerprintOf(socket) !== config.fingerprint) {
        socket.destroy()
        throw new Error(`${endpoint.host} does not have the key of this link.`)
      }
      settled.abort()
      return socket
    })
    return await Promise.any(attempts).catch((all: AggregateError) => Promise.reject(all.errors[0] ?? all))
  }

  const dialOnce = cachedByKey(async key => {
    const { id, lane, purpose } = parsePath(key)
    const site = store.require(id)
    return add(id, await dialAny(site, `${linkIdOf(site)}/${lane}/${purpose}`), lane, purpose)
  }, 0)
  const connect = async (siteId: string, lane: Lane, purpose: Purpose) =>
    usable(siteId, lane, purpose) ?? (await dialOnce(`${siteId}/${lane}/${purpose}`))

  const drop = (siteId: string) => {
    for (const session of sessionsOf(siteId)) session.destroy()
  }
  signal.addEventListener('abort', () => [...sessions.keys()].forEach(drop), { once: true })

  return {
    drop,
    canCall: (siteId: string) => usable(siteId, 'control', 'calls') !== undefined,

    /** Undefined if the other site dials, and has no connection to this host. */
    async open({ id, config }: SiteRecord, lane: Lane): Promise<Duplex | undefined> {
      if (config.address !== null) return (await connect(id, lane, 'calls')).open?.()
      return (usable(id, lane, 'calls') ?? usable(id, 'control', 'calls'))?.open?.()
    },

    /** Dials the connections on which the other site reaches this one. */
    async offer({ id, config }: SiteRecord): Promise<void> {
      const { role, replicas } = config.accepts
      const lanes: Lane[] = replicas !== null || role === 'administrator' ? ['bulk', 'control'] : ['control']
      await Promise.all(lanes.map(lane => connect(id, lane, 'serves')))
    },
    withdraw(siteId: string): void {
      for (const lane of ['control', 'bulk'] as const) usable(siteId, lane, 'serves')?.retire()
    },

    /** Takes a connection that another site has dialled. Resolves with whether that has proved who it is. */
    async take(path: string, outer: Socket): Promise<boolean> {
      const { id: linkId, lane, purpose } = parsePath(path)
      const siteId = store.all().find(site => linkIdOf(site) === linkId)?.id ?? ''
      const config = store.linked(siteId)?.config
      if (config?.address !== null) {
        refuse(outer)
        return false
      }
      const socket = await accept(outer, config.keyPair)
      if (fingerprintOf(socket) !== config.fingerprint) throw new Error('the caller does not have the key of the link')
      add(siteId, socket, lane, purpose === 'serves' ? 'calls' : 'serves')
      options.onArrived(siteId)
      return true
    },
  }
}
