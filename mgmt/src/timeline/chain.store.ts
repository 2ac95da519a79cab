import { hash as digest } from 'node:crypto'
import { newId } from '../core/lib/id.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { ChainCopy, ChainHead, ChainLink, ChainVerdict } from './chain.schema.ts'
import type { Detail } from './filter.rules.ts'
import type { TimelineEntry } from './timeline.schema.ts'

/**
 * A chain can only be shortened at its start. So a host has several, each with its own limit: a flood of refused
 * requests, or of one caller's requests (`bulk`), must not displace the records of other changes.
 */
export const STREAMS = { changes: 200_000, refusals: 20_000, bulk: 50_000, tasks: 50_000, alerts: 50_000 } as const
export type Stream = keyof typeof STREAMS

export interface Chain extends ChainHead {
  id: string
  hostId: string
  stream: string
  /** 1 once a copy has contradicted it. It is kept as evidence, and a new chain continues the stream. */
  closed: number
}

/** An entry as it is stored. One that `isLate` was rebuilt from its alert, and yields to another with its id. */
export type Recorded = TimelineEntry & { detail: Detail; isLate?: true }

export const hashOf = (previous: string, body: string): string => digest('sha256', `${previous}\n${body}`)

/** The hash chains of this host, and its copies of other hosts' chains, in `host.db`. */
export function chainStore(db: SqlDatabase, hostId: string) {
  const CHAINS = 'SELECT id, host_id AS hostId, stream, closed, seq, hash FROM chain'
  const all = db.prepare<[], Chain>(`${CHAINS} ORDER BY id`)
  const get = db.prepare<[string], Chain>(`${CHAINS} WHERE id = ?`)
  const current = db.prepare<[string, string], Chain>(`${CHAINS} WHERE host_id = ? AND stream = ? AND NOT closed`)
  const create = db.prepare<Chain>(
    'INSERT INTO chain (id, host_id, stream, closed, seq, hash) VALUES (@id, @hostId, @stream, @closed, @seq, @hash)',
  )
  const advance = db.prepare<[number, string, string]>('UPDATE chain SET seq = ?, hash = ? WHERE id = ?')
  const close = db.prepare<[string]>('UPDATE chain SET closed = 1 WHERE id = ?')
  const insert = db.prepare<[string, number, string, string, string]>(
    'INSERT INTO link (chain, seq, previous, hash, body) VALUES (?, ?, ?, ?, ?)',
  )
  const index = db.prepare<[number | bigint]>(
    `INSERT OR IGNORE INTO link_object (object, link)
     SELECT lower(part.atom), link.id FROM link, json_tree(link.body, '$.objects') AS part
     WHERE link.id = ? AND part.key IN ('id', 'name') AND part.atom != ''`,
  )
  const after = db.prepare<[string, number, number], ChainLink>(
    'SELECT seq, previous, hash, body FROM link WHERE chain = ? AND seq > ? ORDER BY seq LIMIT ?',
  )
  const withId = db.prepare<[string]>('SELECT 1 FROM link WHERE entry = ?')

  const open = (id: string, owner: string, stream: string): Chain => {
    const chain = { id, hostId: owner, stream, closed: 0, seq: 0, hash: id }
    create.run(chain)
    return chain
  }
  const add = (chainId: string, { seq, previous, hash, body }: ChainLink) => {
    index.run(insert.run(chainId, seq, previous, hash, body).lastInsertRowid)
    advance.run(seq, hash, chainId)
  }

  return {
    all: () => all.all(),
    get: (chainId: string) => get.get(chainId),
    /** Oldest first. */
    after: (chainId: string, seq: number, limit: number) => after.all(chainId, seq, limit),
    has: (entryId: string) => withId.get(entryId) !== undefined,
    close: (chainId: string) => void close.run(chainId),

    append: db.transaction((stream: Stream, entry: Recorded) => {
      const { id, seq, hash: previous } = current.get(hostId, stream) ?? open(newId(), hostId, stream)
      const body = JSON.stringify(entry)
      add(id, { seq: seq + 1, previous, hash: hashOf(previous, body), body })
    }),

    /** Copies only grow: their host cannot replace what it has sent. Undefined for the chain of a third host. */
    keep: db.transaction((owner: string, { chainId, stream, links }: ChainCopy): ChainHead | undefined => {
      const known = get.get(chainId)
      if (known !== undefined && known.hostId !== owner) return undefined
      if (known === undefined && links.length > 0) open(chainId, owner, stream)
      let head = { seq: known?.seq ?? 0, hash: known?.hash ?? chainId }
      for (const link of links) {
        if (link.seq <= head.seq) continue
        add(chainId, link)
        head = { seq: link.seq, hash: link.hash }
      }
      return head
    }),

    /** Compares the end of a copy with this host's chain. */
    compare(chainId: string, { seq, hash }: ChainHead): ChainVerdict['verdict'] {
      if (get.get(chainId)?.hostId !== hostId) return 'missing'
      const [link] = after.all(chainId, seq - 1, 1)
      if (link === undefined) return 'missing'
      if (link.seq === seq) return link.hash === hash ? 'same' : 'different'
      // Whether retention removed it is decided when the chain is checked.
      return 'expired'
    },
  }
}
export type ChainStore = ReturnType<typeof chainStore>
