import type { Consumer, ConsumerNamed, Count } from '../core/shares/share.rules.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { ChainHead } from './chain.schema.ts'
import { type Chain, type ChainStore, type Recorded, STREAMS, type Stream } from './chain.store.ts'
import { crowdingIn } from './crowding.rules.ts'

/** The newest records of one chain that another host keeps, and of all hosts together. */
export const COPIED = { perChain: 50_000, total: 200_000 }

export interface Limits {
  streams: Readonly<Record<Stream, number>>
  copied: typeof COPIED
}

/** Shortens chains at their start. */
export function retentionStore(
  db: SqlDatabase,
  chains: ChainStore,
  hostId: string,
  { streams, copied }: Limits = { streams: STREAMS, copied: COPIED },
) {
  const firstSince = db
    .prepare<[string, string], number>('SELECT seq FROM link WHERE chain = ? AND +at >= ? ORDER BY seq LIMIT 1')
    .pluck()
  const lastUntil = db.prepare<[string, number], ChainHead>(
    'SELECT seq, hash FROM link WHERE chain = ? AND seq <= ? ORDER BY seq DESC LIMIT 1',
  )
  const removeUntil = db.prepare<[string, number]>('DELETE FROM link WHERE chain = ? AND seq <= ?')
  const removeChain = db.prepare<[string]>('DELETE FROM chain WHERE id = ?')
  const COPIES = 'chain IN (SELECT id FROM chain WHERE host_id != @hostId)'
  const removeCopies = db.prepare<{ hostId: string; keep: number }>(
    `DELETE FROM link WHERE id IN (SELECT id FROM link WHERE ${COPIES} ORDER BY id DESC LIMIT -1 OFFSET @keep)`,
  )
  // An old date after a recent one was written while the clock was behind.
  const removeRecords = db.prepare<{ cutoff: string }>(
    `DELETE FROM audit WHERE at < @cutoff AND chained
       AND id <= coalesce((SELECT min(id) FROM audit WHERE at >= @cutoff), id)`,
  )
  const countsIn = db.prepare<[string], Count>(
    'SELECT who AS name, count(*) AS count FROM link WHERE chain = ? AND who IS NOT NULL GROUP BY who',
  )

  const shorten = (chain: Chain, cutoff: string, noteOf: (removed: ChainHead, count: number) => Recorded) => {
    const isOwn = chain.hostId === hostId
    const firstKept = firstSince.get(chain.id, cutoff)
    if (firstKept === undefined && (!isOwn || chain.closed)) return void removeChain.run(chain.id)
    // A closed chain cannot take the note that explains its shortening.
    if (chain.closed) return
    const stream = chain.stream as Stream
    const expired = (firstKept ?? chain.seq + 1) - 1
    const last = lastUntil.get(chain.id, Math.max(expired, chain.seq - (isOwn ? streams[stream] : copied.perChain)))
    if (last === undefined) return
    const { changes } = removeUntil.run(chain.id, last.seq)
    if (isOwn) chains.append(stream, noteOf(last, changes))
  }

  return {
    /**
     * Removes what is older than `cutoff` or beyond the limits. The chain itself records where it now begins, so that a
     * removal by anything else fails the verification.
     */
    prune: db.transaction((cutoff: string, noteOf: (removed: ChainHead, count: number) => Recorded) => {
      for (const chain of chains.all()) shorten(chain, cutoff, noteOf)
      removeCopies.run({ hostId, keep: copied.total })
      removeRecords.run({ cutoff })
    }),

    /** Who has had their share of one of this host's chains. */
    crowding(stream: Stream, consumerNamed: ConsumerNamed): (consumer: Consumer) => boolean {
      // No share is full before the chain has a quarter of its length.
      const isLong = (chain: Chain) =>
        chain.hostId === hostId && chain.stream === stream && chain.seq >= streams[stream] / 4
      const counts = chains.all().flatMap(chain => (isLong(chain) && !chain.closed ? countsIn.all(chain.id) : []))
      return crowdingIn(counts, consumerNamed, streams[stream])
    },
  }
}
export type RetentionStore = ReturnType<typeof retentionStore>
