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
  /** The records that are removed or counted in one step. */
  slice: number
}

type NoteOf = (removed: ChainHead, count: number) => Recorded

/** Shortens chains at their start. */
export function retentionStore(
  db: SqlDatabase,
  chains: ChainStore,
  hostId: string,
  { streams, copied, slice }: Limits = { streams: STREAMS, copied: COPIED, slice: 1_000 },
) {
  const firstOf = db.prepare<[string], number | null>('SELECT min(seq) FROM link WHERE chain = ?').pluck()
  const firstSince = db
    .prepare<[string, number, string], number>(
      'SELECT seq FROM link WHERE chain = ? AND seq <= ? AND +at >= ? ORDER BY seq LIMIT 1',
    )
    .pluck()
  const hasSince = db.prepare<[string, string]>('SELECT 1 FROM link WHERE chain = ? AND +at >= ? ORDER BY seq DESC')
  const lastUntil = db.prepare<[string, number], ChainHead>(
    'SELECT seq, hash FROM link WHERE chain = ? AND seq <= ? ORDER BY seq DESC LIMIT 1',
  )
  const removeUntil = db.prepare<[string, number]>('DELETE FROM link WHERE chain = ? AND seq <= ?')
  const removeChain = db.prepare<[string]>('DELETE FROM chain WHERE id = ?')
  const COPIES = 'FROM link WHERE chain IN (SELECT id FROM chain WHERE host_id != ?)'
  const countCopies = db.prepare<[string], number>(`SELECT count(*) ${COPIES}`).pluck()
  const removeCopies = db.prepare<[string, number]>(
    `DELETE FROM link WHERE id IN (SELECT id ${COPIES} ORDER BY +id LIMIT ?)`,
  )
  // An old date after a recent one was written while the clock was behind.
  const removeRecords = db.prepare<{ cutoff: string }>(
    `WITH oldest AS (SELECT id, at FROM audit WHERE chained = 1 ORDER BY id LIMIT ${slice})
     DELETE FROM audit WHERE id IN (
       SELECT id FROM oldest WHERE id < coalesce((SELECT min(id) FROM oldest WHERE at >= @cutoff), id + 1))`,
  )
  const countsIn = db.prepare<[string, number, number], Count>(
    `SELECT who AS name, count(*) AS count FROM link
     WHERE chain = ? AND seq BETWEEN ? AND ? AND who IS NOT NULL GROUP BY who`,
  )

  /** Each slice has its own note, so the chain can be verified wherever this is interrupted. True if more may be due. */
  const shorten = db.transaction((chain: Chain, cutoff: string, noteOf: NoteOf): boolean => {
    const isOwn = chain.hostId === hostId
    const stream = chain.stream as Stream
    const end = Math.min((firstOf.get(chain.id) ?? chain.seq) + slice - 1, chain.seq)
    const expired = (firstSince.get(chain.id, end, cutoff) ?? end + 1) - 1
    const until = Math.min(end, Math.max(expired, chain.seq - (isOwn ? streams[stream] : copied.perChain)))
    const last = lastUntil.get(chain.id, until)
    if (last !== undefined) {
      const { changes } = removeUntil.run(chain.id, last.seq)
      if (isOwn) chains.append(stream, noteOf(last, changes))
    }
    if (!isOwn && firstOf.get(chain.id) === null) removeChain.run(chain.id)
    return until === end && end < chain.seq
  })

  /** By chain and first record. Those of a complete slice never change. */
  const counted = new Map<string, Map<number, Count[]>>()
  function* countsOf({ id, seq }: Chain): Generator<{ counts: Count[]; wasKnown: boolean }> {
    const first = firstOf.get(id) ?? seq
    const known = new Map([...(counted.get(id) ?? [])].filter(([from]) => from >= first))
    counted.set(id, known)
    for (let from = first - (first % slice); from <= seq; from += slice) {
      const [to, wasKnown] = [from + slice - 1, known.has(from)]
      const counts = known.get(from) ?? countsIn.all(id, from, to)
      if (from >= first && to < seq) known.set(from, counts)
      yield { counts, wasKnown }
    }
  }
  // No share is full before the chain has a quarter of its length.
  const mayBeCrowded = (chain: Chain) =>
    chain.hostId === hostId && !chain.closed && chain.seq >= streams[chain.stream as Stream] / 4

  return {
    /**
     * Removes what is older than `cutoff` or beyond the limits, and yields after each slice. The chain itself records
     * where it now begins, so that a removal by anything else fails the verification.
     */
    *prune(cutoff: string, noteOf: NoteOf): Generator<void> {
      for (const chain of chains.all()) {
        // A closed chain cannot take the note that explains its shortening, so it only expires as a whole.
        if (chain.closed && hasSince.get(chain.id, cutoff) === undefined) removeChain.run(chain.id)
        while (chains.get(chain.id)?.closed === 0 && shorten(chain, cutoff, noteOf)) yield
      }
      for (let surplus = (countCopies.get(hostId) ?? 0) - copied.total; surplus > 0; surplus -= slice) {
        yield
        removeCopies.run(hostId, Math.min(surplus, slice))
      }
      while (removeRecords.run({ cutoff }).changes === slice) yield
      // `crowding` runs within a commit, where it cannot yield, and finds these counted.
      for (const chain of chains.all().filter(mayBeCrowded))
        for (const { wasKnown } of countsOf(chain)) if (!wasKnown) yield
    },

    /** Who has had their share of one of this host's chains. */
    crowding(stream: Stream, consumerNamed: ConsumerNamed): (consumer: Consumer) => boolean {
      const totals = new Map<string, number>()
      for (const chain of chains.all().filter(each => each.stream === stream && mayBeCrowded(each)))
        for (const { counts } of countsOf(chain))
          for (const { name, count } of counts) totals.set(name, (totals.get(name) ?? 0) + count)
      const counts = [...totals].map(([name, count]) => ({ name, count }))
      return crowdingIn(counts, consumerNamed, streams[stream])
    },
  }
}
export type RetentionStore = ReturnType<typeof retentionStore>
