import type { MemberPort } from '../core/api/peers.ts'
import type { Core } from '../core/api/ports.ts'
import { backoffMs } from '../core/workers/timing.rules.ts'
import type { RunContext } from '../core/workers/workers.ts'
import { askHost } from './ask-host.ts'
import { ChainHead, type ChainLink } from './chain.schema.ts'
import type { Chain, ChainStore } from './chain.store.ts'
import { COPIED } from './retention.store.ts'

const KEEPERS = 2
const BATCH = 100
const GATHER_MS = 250
const TIMEOUT_MS = 10_000
/** While there are too few copies, a host that failed is asked again after this time, which doubles up to the limit. */
const RETRY = { retryMs: 5_000, maxRetryMs: 600_000 }

/** The other hosts, beginning with the next in the order of ids, so that copies are spread evenly. */
export function successors(hostId: string, hostIds: readonly string[]): string[] {
  const sorted = hostIds.toSorted()
  return [...sorted.filter(id => id > hostId), ...sorted.filter(id => id < hostId)]
}

/** Sends this host's chains to the next two hosts that respond. It does nothing while they have everything. */
export function createCopier(
  core: Pick<Core, 'hostId' | 'workers'>,
  parts: { chains: ChainStore; peers: MemberPort; contradicted(): void },
) {
  const { chains, peers, contradicted } = parts
  const { signal } = core.workers
  /** Where the copies end, by host and chain. */
  const heads = new Map<string, Map<string, ChainHead>>()
  let shortRounds = 0

  /** Resolves with whether the host has the chain now. */
  const sendChain = async (hostId: string, { id: chainId, stream, seq }: Chain, known: Map<string, ChainHead>) => {
    const send = (links: ChainLink[]) =>
      askHost(peers, hostId, {
        path: 'copies',
        body: { chainId, stream, links },
        schema: ChainHead,
        signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
      })
    let head = known.get(chainId) ?? (await send([]))
    while (typeof head !== 'string') {
      signal.throwIfAborted()
      known.set(chainId, head)
      if (head.seq > 0 && ['different', 'missing'].includes(chains.compare(chainId, head))) {
        chains.close(chainId)
        contradicted()
        return true
      }
      const links = head.seq < seq ? chains.after(chainId, Math.max(head.seq, seq - COPIED.perChain), BATCH) : []
      if (links.length === 0) return true
      head = await send(links)
    }
    return false
  }
  const sendAll = async (hostId: string): Promise<boolean> => {
    const known = heads.get(hostId) ?? new Map()
    heads.set(hostId, known)
    for (const chain of chains.all().filter(each => each.hostId === core.hostId && !each.closed)) {
      if (await sendChain(hostId, chain, known)) continue
      heads.delete(hostId)
      return false
    }
    return true
  }

  const round = async ({ again }: RunContext) => {
    const candidates = successors(core.hostId, peers.hostIds())
    // Side by side, so that a host that hangs does not delay the other copy.
    const keeper = async (): Promise<boolean> => {
      const hostId = candidates.shift()
      return hostId !== undefined && !signal.aborted && ((await sendAll(hostId)) || (await keeper()))
    }
    const kept = await Promise.all(Array.from({ length: Math.min(KEEPERS, candidates.length) }, keeper))
    // A host that is not responding is no failure of this worker, and new records must reach the other one at once.
    shortRounds = kept.includes(false) ? shortRounds + 1 : 0
    if (shortRounds > 0) again(backoffMs(RETRY, shortRounds))
  }
  const { run: now, wake: soon } = core.workers.add('timeline-copies', {
    title: 'Copying the audit log to other hosts',
    pauseMs: GATHER_MS,
    when: () => peers.hostIds().some(id => id !== core.hostId),
    run: round,
  })

  return {
    now,
    soon,
    /** The host has joined, left, failed or returned: what it has is no longer known. */
    reconsider(hostId: string) {
      heads.delete(hostId)
      soon()
    },
  }
}
