import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { PageOfHost } from '../../core/api/other-hosts.ts'
import type { Core } from '../../core/api/ports.ts'
import type { SilentHost, WithoutHost } from '../../core/api/silent-host.ts'
import type { ApiEvent } from '../../core/events/event.schema.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { Members } from '../membership/members.ts'
import type { PeerClient } from './client.ts'
import { silentHost } from './client.ts'
import { followHost, type HostViews, type Item, isFollowed } from './follow-host.ts'

/** How long a reader waits for data that is on its way. Later data is published as a change. */
const FIRST_MS = 1_500
/** For lists that are not followed. */
const GATHER_MS = 2_000
/** Hosts are followed for this long after the last request. */
const INTEREST_MS = 120_000

const Page = z.object({ items: z.array(z.looseObject({})), total: z.number().optional() })

/** The resources of the other members. */
export interface Others {
  /** `firstMs`: how long to wait for a host that responds, but whose data or latest changes have not arrived yet. */
  list(kind: string, firstMs?: number): Promise<Item[]>
  /** The responses to a request for a list that is not kept in memory, from the hosts that respond. */
  ask(path: string): Promise<PageOfHost[]>
  /** One resource of a host that does not respond, from its record. */
  find(hostId: string, kind: string, id: string): Promise<Item | undefined>
  /** Starts to follow them before the first request. */
  follow(): void
  /** After any host has deleted an item, which the copy of a former host of it may still have. */
  deleted(kind: string, id: string): void
}

export function followOthers(options: {
  core: Pick<Core, 'owns' | 'log'>
  members: Members
  peers: PeerClient
  /** Publishes an event of another host to the clients of this one. */
  relay: (event: ApiEvent) => void
  withoutHost: WithoutHost
  /** True while a browser follows events. */
  isHeld: () => boolean
  workers: Workers
}): Others {
  const { core, members, peers, relay, withoutHost, isHeld, workers } = options
  const followed = new Map<string, { views: HostViews; connection: Workers }>()
  let askedAt = 0

  const isOther = ({ id }: { id: string }) => !core.owns({ hostId: id })
  const follow = (hostId: string): HostViews => {
    const known = followed.get(hostId)
    if (known !== undefined) return known.views
    const connection = workers.group()
    const views = followHost(hostId, { peers, publish: relay, log: core.log, workers: connection })
    followed.set(hostId, { views, connection })
    return views
  }
  const followAll = () => {
    askedAt = performance.now()
    return members
      .all()
      .filter(isOther)
      .map(({ id }) => ({ id, views: follow(id) }))
  }
  workers.add('followed-hosts', {
    title: 'Closing idle connections to other hosts',
    everyMs: INTEREST_MS / 4,
    when: () => followed.size > 0,
    async run() {
      for (const [hostId, { connection }] of followed) {
        const isWanted = isHeld() || performance.now() - askedAt < INTEREST_MS
        if (isWanted && members.get(hostId) !== undefined) continue
        followed.delete(hostId)
        await connection.close()
      }
    },
  })

  const describe = (hostId: string): SilentHost => {
    const { name = hostId, addresses = [], version = '' } = members.get(hostId) ?? {}
    const last = followed.get(hostId)?.views.of('hosts').get(hostId)
    const { responds, since } = peers.contacts.of(hostId)
    return {
      id: hostId,
      name,
      addresses,
      version,
      last,
      // While its data is on its way, the time is that of its last response.
      problem: silentHost(name, responds ? null : since).message,
    }
  }
  const fromRecords = async (hostId: string, kind: string) => await (withoutHost[kind]?.(describe(hostId)) ?? [])

  const listOf = async (kind: string, hostId: string, views: HostViews, firstMs: number): Promise<Iterable<Item>> => {
    const responds = () => peers.contacts.of(hostId).responds
    // A client that has just seen a task end expects its result here, and placement must not act on an earlier state.
    const arriving = views.isReady() ? views.catchingUp(kind) : views.ready
    if (arriving !== undefined && responds()) {
      // A failover asks before the failed host is known to be lost, and must not wait for it any longer than that.
      const lost = Promise.withResolvers<void>()
      const unsubscribe = peers.contacts.onChange(() => responds() || lost.resolve())
      await Promise.race([arriving, lost.promise, delay(firstMs, undefined, { ref: false })]).finally(unsubscribe)
      if (!views.isReady()) views.publishWhenReady()
    }
    if (!views.isReady() || !responds()) return await fromRecords(hostId, kind)
    views.refresh(kind)
    return views.of(kind).values()
  }

  const askOne = async (path: string, hostId: string): Promise<PageOfHost[]> => {
    try {
      const signal = AbortSignal.timeout(GATHER_MS)
      const response = await peers.request(hostId, { path: `/api/v1/${path}`, signal })
      return [Page.parse(JSON.parse(await text(response)))]
    } catch {
      return []
    }
  }
  const ask = async (path: string) => (await Promise.all(followAll().map(({ id }) => askOne(path, id)))).flat()

  // The state of a lost host's resources is unknown. When it is known again, that is published too.
  peers.contacts.onChange((hostId, { responds }) => {
    if (!responds) followed.get(hostId)?.views.publishAll()
  })

  return {
    ask,
    async list(kind, firstMs = FIRST_MS) {
      if (!isFollowed(kind)) return (await ask(`${kind}?limit=1000`)).flatMap(({ items }) => items as Item[])
      const lists = followAll().map(({ id, views }) => listOf(kind, id, views, firstMs))
      return (await Promise.all(lists)).flatMap(items => [...items])
    },
    async find(hostId, kind, id) {
      return (await fromRecords(hostId, kind)).find(item => item.id === id)
    },
    follow: () => void followAll(),
    deleted(kind, id) {
      for (const [hostId, { views }] of followed) if (peers.contacts.of(hostId).responds) views.recheck(kind, id)
    },
  }
}
