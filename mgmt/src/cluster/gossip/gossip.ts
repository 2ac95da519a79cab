import { isIPv4 } from 'node:net'
import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { pollUntil, retry } from '../../core/lib/retry.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { Endpoint } from '../../system/etcd/client.ts'
import type { AgentRunner, AgentSettings } from '../../system/serf/serf.ts'
import type { Self } from '../membership/forming.ts'
import { endpointsOf, endpointsOfUnknownHosts } from '../membership/member.addresses.ts'
import type { Member } from '../membership/member.store.ts'
import type { Members } from '../membership/members.ts'
import { createHints, type Hint } from './gossip.hints.ts'
import { endpointsToJoin, type GossipHosts, gossipHosts, hostsToCheck, locate } from './gossip.rules.ts'
import { gossipKey } from './gossip.store.ts'

/** How often to look for hosts that gossip does not know: more often at first, because they may be starting too. */
const JOINING = { everyMs: 1_000, maxEveryMs: 30_000 }
/** Changes before the subscription are not reported, so the first rounds read all hosts. */
const FIRST_ROUNDS = 5
/** In case a change was missed. */
const REFRESH_EVERY_MS = 300_000
const RETRY_MS = 500
const MAX_RETRY_MS = 60_000
/** The agent accepts commands after a moment. */
const STARTING = { everyMs: RETRY_MS, maxEveryMs: 2_000, attempts: 4 }
/** A host that shuts down leaves first, and responds a while longer. */
const DOUBT_MS = 30_000

/**
 * Gossip between the members by serf: which hosts are available, and at which addresses. It only tells this host which
 * others to check now, and where; it decides nothing. Without it, changes are detected later.
 */
export interface Gossip {
  /** Call this every few seconds: it runs the agent while this host is a member. Never rejects or blocks. */
  update(members: readonly Member[]): void
  /** Members with their current addresses. */
  located(members: Members): Members
  /** Possible addresses of etcd on hosts that are not members, as far as this host knows, or that have moved. */
  unknownEndpoints(): Endpoint[]
  /** Tries another address of a member, now and until the member is found. */
  lookAt(hint: Hint): void
  close(): Promise<void>
}

export interface GossipOptions {
  agent: AgentRunner
  self(): Pick<Self, 'addresses' | 'ports' | 'version'>
  /** Of this host's cluster, if any. */
  generation(): number | undefined
  isWritable(): boolean
  /** The hosts that announce themselves on the network. */
  search?(signal: AbortSignal): Promise<readonly Hint[]>
  /** Checks whether a host responds. */
  probe(hostId: string): void
}

export function createGossip(core: Pick<Core, 'store' | 'hostId' | 'workers'>, options: GossipOptions): Gossip {
  const { agent, self, generation, isWritable, probe } = options
  const { store, hostId } = core
  const workers = core.workers.group()
  let members: readonly Member[] = []
  let heard: GossipHosts = new Map()
  let current: { settings: AgentSettings; session: Workers } | undefined
  let isStopped = false
  /** Hosts that gossip has lost, with the time until which this is not trusted. */
  const doubted = new Map<string, number>()

  const hints = createHints()
  const missing = () => members.filter(({ id }) => id !== hostId && !heard.get(id)?.isAlive)

  // Apart from the search at the recorded addresses, where each attempt waits for a timeout.
  const searcher = workers.add('moved-hosts', {
    title: 'Looking for hosts at new addresses',
    mayHang: true,
    when: () => missing().length > 0,
    async run({ signal }) {
      hints.setAnnounced((await options.search?.(signal)) ?? [])
      const commands = current && agent.commands(current.settings)
      const endpoints = endpointsToJoin(hints.apply(members), hostId, heard)
      await Promise.allSettled(endpoints.map(endpoint => commands?.join([endpoint], signal)))
    },
  })

  const note = (next: GossipHosts) => {
    const news = hostsToCheck(heard, next).filter(id => id !== hostId && members.some(member => member.id === id))
    heard = next
    for (const id of news) {
      if (next.get(id)?.isAlive) doubted.delete(id)
      else doubted.set(id, performance.now() + DOUBT_MS)
      if (next.get(id)?.isAlive) hints.forget(id)
      probe(id)
    }
  }

  /** Runs the agent and reads its events, until it ends. */
  const runAgent = async (settings: AgentSettings, stopping: AbortSignal, connected: () => void) => {
    const commands = agent.commands(settings)
    const ended = new AbortController()
    const signal = AbortSignal.any([stopping, ended.signal])
    let rounds = 0
    let refreshAt = 0
    const refresh = async () => note(gossipHosts(await commands.list(signal)))
    const findOthers = async () => {
      const endpoints = endpointsToJoin(members, hostId, heard)
      searcher.wake()
      // Hosts that are off do not respond, and are tried again.
      if (endpoints.length > 0) await commands.join(endpoints, signal).catch(() => {})
      rounds += 1
      // Each refresh starts a process.
      if (endpoints.length === 0 && rounds > FIRST_ROUNDS && performance.now() < refreshAt) return
      await refresh()
      refreshAt = performance.now() + REFRESH_EVERY_MS
    }
    await retry(() => agent.start(settings).then(refresh), { ...STARTING, signal })
    connected()
    const following = commands.follow(() => void refresh().catch(() => {}), signal)
    await Promise.race([following, pollUntil(findOthers, { ...JOINING, signal })]).finally(() => ended.abort())
  }

  const leave = async () => {
    await current?.session.close()
    current = undefined
    heard = new Map()
    doubted.clear()
  }

  const wanted = async (): Promise<AgentSettings | undefined> => {
    const { addresses, ports, version } = self()
    const number = generation()
    const [first, ...others] = addresses.toSorted((a, b) => Number(isIPv4(b)) - Number(isIPv4(a)))
    // Addresses are unknown in the first seconds: the previous information still applies.
    if (number === undefined || first === undefined || !isIPv4(first)) return current?.settings
    const key = await gossipKey(store, isWritable())
    if (key === undefined) return undefined
    return { hostId, key, addresses: [first, ...others], ports, version, generation: number }
  }

  const reconcile = async () => {
    if (generation() === undefined) {
      if (isStopped) return
      await leave()
      await agent.stop()
      isStopped = true
      return
    }
    isStopped = false
    const settings = await wanted()
    if (settings !== undefined && !isDeepStrictEqual(settings, current?.settings)) {
      await leave()
      current = { settings, session: workers.group() }
      current.session.addStream('gossip', {
        title: 'Exchanging gossip with other hosts',
        retryMs: RETRY_MS,
        maxRetryMs: MAX_RETRY_MS,
        run: ({ signal, connected }) => runAgent(settings, signal, connected),
      })
    }
    for (const [id, until] of doubted) {
      if (performance.now() > until) doubted.delete(id)
      else probe(id)
    }
  }

  const worker = workers.add('gossip-settings', { title: 'Configuring gossip with other hosts', run: reconcile })

  return {
    update(now) {
      members = now
      worker.wake()
    },
    located: known => ({
      ...known,
      all: () => known.all().map(member => locate(member, heard)),
      get(id) {
        const member = known.get(id)
        return member && locate(member, heard)
      },
    }),
    unknownEndpoints() {
      // After a forced quorum, they have another gossip key, and only their etcd responds.
      const moved = hints.apply(missing()).map(member => ({ ...member, voter: true }))
      return [...endpointsOfUnknownHosts(members, hostId, heard), ...endpointsOf(moved, hostId)]
    },
    lookAt(hint) {
      hints.enter(hint)
      searcher.wake()
    },
    async close() {
      await workers.close()
      await agent.end()
    },
  }
}
