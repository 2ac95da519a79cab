import type { Core } from '../../core/api/ports.ts'
import { cachedOwners } from '../../core/kinds/owners.ts'
import type { PeerClient } from './client.ts'

/** Throws or rejects when this host has nothing with this id. */
export type Holds = (id: string) => unknown
/** By the first part of the path: resources without a shared record. */
export type Holdings = Readonly<Record<string, Holds>>

const MAX_KNOWN = 10_000

export interface Owners {
  /** The other host that a resource belongs to; undefined when that is this host, or the resource is unknown. */
  ofRecord(collection: string, id: string): Promise<string | undefined>
  /** The other host that has it, according to the members. */
  ofHolding(collection: string, id: string): Promise<string | undefined>
}

/** Determines which other host a request is for, until `signal` is aborted. */
export function createOwners(
  core: Pick<Core, 'store' | 'owns'>,
  holdings: Holdings,
  others: () => { peers: Pick<PeerClient, 'request' | 'contacts'>; hostIds: string[] } | undefined,
  signal: AbortSignal,
): Owners {
  const isHere = async (holds: Holds, id: string) => {
    try {
      await holds(id)
      return true
    } catch {
      return false
    }
  }
  /** Cached locations, because each piece of an upload needs one. */
  const known = new Map<string, string>()
  const ownerOf = cachedOwners(core.store, signal)
  return {
    async ofRecord(collection, id) {
      const hostId = await ownerOf(collection, id)
      return hostId === undefined || core.owns({ hostId }) ? undefined : hostId
    },
    async ofHolding(collection, id) {
      const holds = holdings[collection]
      const found = others()
      if (holds === undefined || found === undefined || (await isHere(holds, id))) return undefined
      const before = known.get(id)
      if (before !== undefined && found.hostIds.includes(before)) return before
      const { peers, hostIds } = found
      const ask = async (hostId: string) => {
        const response = await peers.request(hostId, { path: `/api/v1/${collection}/${id}` })
        response.resume()
        if (response.statusCode !== 200) throw new Error('it has nothing with this id')
        if (known.size >= MAX_KNOWN) known.clear()
        known.set(id, hostId)
        return hostId
      }
      return await Promise.any(hostIds.map(ask)).catch(() => undefined)
    },
  }
}
