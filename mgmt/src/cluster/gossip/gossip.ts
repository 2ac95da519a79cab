import { isIPv4 } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import type { Endpoint } from '../../system/etcd/client.ts'
import type { AgentRunner, AgentSettings } from '../../system/serf/serf.ts'
import type { Self } from '../membership/forming.ts'
import { endpointsOfUnknownHosts } from '../membership/member.addresses.ts'
import type { Member } from '../membership/member.store.ts'
import type { Members } from '../membership/members.ts'
import { endpointsToJoin, type GossipHosts, gossipHosts, hostsToCheck, locate } from './gossip.rules.ts'
import { gossipKey } from './gossip.store.ts'

/** How often to look for hosts that gossip does not know: more often at first, because they may be starting too. */
const JOIN_EVERY_MS = 30_000
const JOIN_FIRST_MS = 1_000
/** In case a change was missed. */
const REFRESH_EVERY_MS = 300_000
const RETRY_MS = 500
const MAX_RETRY_MS = 60_000
/** The agent accepts commands after a moment. */
const WARN_AT = 4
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
  /** Possible addresses of etcd on hosts that are not members, as far as this host knows. */
  unknownEndpoints(): Endpoint[]
  close(): Promise<void>
}

export interface GossipOptions {
  agent: AgentRunner
  self(): Pick<Self, 'addresses' | 'ports' | 'version'>
  /** Of this host's cluster, if any. */
  generation(): number | undefined
  isWritable(): boolean
  /** Checks whether a host responds. */
  probe(hostId: string): void
}

export function createGossip(core: Pick<Core, 'store' | 'hostId' | 'log'>, options: GossipOptions): Gossip {
  const { agent, self, generation, isWritable, probe } = options
  const { store, hostId, log } = core
  let members: readonly Member[] = []
  let heard: GossipHosts = new Map()
  let current: { settings: AgentSettings; ending: AbortController; ended: Promise<void> } | undefined
  let isStopped = false
  let updating: Promise<void> | undefined
  /** Hosts that gossip has lost, with the time until which this is not trusted. */
  const doubted = new Map<string, number>()

  const note = (next: GossipHosts) => {
    const news = hostsToCheck(heard, next).filter(id => id !== hostId && members.some(member => member.id === id))
    heard = next
    for (const id of news) {
      if (next.get(id)?.isAlive) doubted.delete(id)
      else doubted.set(id, performance.now() + DOUBT_MS)
      probe(id)
    }
  }

  /** Runs the agent and reads its events. It is restarted when it ends. */
  const run = async (settings: AgentSettings, signal: AbortSignal) => {
    const commands = agent.commands(settings)
    let failures = 0
    while (!signal.aborted) {
      const round = new AbortController()
      const until = AbortSignal.any([signal, round.signal])
      const refresh = async () => {
        note(gossipHosts(await commands.list(until)))
      }
      const findOthers = async () => {
        let refreshAt = 0
        for (let pause = JOIN_FIRST_MS; ; pause = Math.min(pause * 2, JOIN_EVERY_MS)) {
          const endpoints = endpointsToJoin(members, hostId, heard)
          // Hosts that are off do not respond, and are tried again.
          if (endpoints.length > 0) await commands.join(endpoints, until).catch(() => {})
          // Changes are reported, except those before the subscription. Each check starts a process.
          if (endpoints.length > 0 || pause < JOIN_EVERY_MS || performance.now() > refreshAt) {
            await refresh()
            refreshAt = performance.now() + REFRESH_EVERY_MS
          }
          await delay(pause, undefined, { signal: until, ref: false })
        }
      }
      try {
        await agent.start(settings)
        await refresh()
        failures = 0
        const onChange = () => void refresh().catch(() => {})
        await Promise.race([commands.follow(onChange, until), findOthers()])
      } catch (error) {
        if (!signal.aborted && failures === WARN_AT) log.warn({ err: error }, 'gossip with other hosts is not running')
      }
      round.abort()
      await delay(Math.min(RETRY_MS * 2 ** failures, MAX_RETRY_MS), undefined, { signal, ref: false }).catch(() => {})
      failures += 1
    }
  }

  const leave = async () => {
    current?.ending.abort()
    await current?.ended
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
      const ending = new AbortController()
      current = { settings, ending, ended: run(settings, ending.signal) }
    }
    for (const [id, until] of doubted) {
      if (performance.now() > until) doubted.delete(id)
      else probe(id)
    }
  }

  return {
    update(now) {
      members = now
      updating ??= reconcile()
        .catch(error => log.warn({ err: error }, 'gossip could not be updated'))
        .finally(() => {
          updating = undefined
        })
    },
    located: known => ({
      ...known,
      all: () => known.all().map(member => locate(member, heard)),
      get(id) {
        const member = known.get(id)
        return member && locate(member, heard)
      },
    }),
    unknownEndpoints: () => endpointsOfUnknownHosts(members, hostId, heard),
    async close() {
      await updating
      await leave()
      await agent.end()
    },
  }
}
