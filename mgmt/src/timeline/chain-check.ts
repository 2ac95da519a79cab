import { setImmediate as breathe } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { AuditRecord } from '../auth/auth.schema.ts'
import type { ChainHead, ChainReport } from './chain.schema.ts'
import { type Chain, type ChainStore, hashOf } from './chain.store.ts'
import type { TimelineEntry } from './timeline.schema.ts'

const BATCH = 500
const MAX_PROBLEMS = 10

const range = (first: number, last: number) =>
  first === last ? `record ${first} is` : `records ${first} to ${last} are`

/** Whether the row that `GET /audit` lists still says what was chained. */
function agrees({ at, user, status: outcome, request }: TimelineEntry, record: AuditRecord): boolean {
  const { id: requestId, recordId: id, action, target, from, status } = request ?? {}
  const chained = { id, at, who: user, from, action, target, status, requestId }
  return isDeepStrictEqual({ ...record }, { ...chained, outcome: outcome === 'succeeded' ? 'ok' : outcome })
}

/**
 * Recomputes the hashes of a chain. `recordOf` is given for this host's own, which has to be complete. A copy lacks what
 * was beyond its limit.
 */
export async function checkChain(
  chains: ChainStore,
  chain: Chain,
  recordOf?: (id: number) => AuditRecord | undefined,
): Promise<ChainReport['chains'][number]> {
  const problems: string[] = []
  const report = (problem: string) => problems.length < MAX_PROBLEMS && problems.push(problem)
  const origin: ChainHead = { seq: 0, hash: chain.id }
  /** What the first record follows, and what retention last removed. */
  let [start, removed] = [origin, origin]
  let last = origin
  let records = 0

  while (last.seq < chain.seq) {
    const links = chains.after(chain.id, last.seq, BATCH).filter(({ seq }) => seq <= chain.seq)
    if (links.length === 0) break
    for (const { seq, previous, hash, body } of links) {
      const entry: TimelineEntry = JSON.parse(body)
      const record = entry.request && recordOf?.(entry.request.recordId)
      if (records === 0) start = { seq: seq - 1, hash: previous }
      else if (seq === last.seq + 1 && previous !== last.hash) report(`record ${last.seq} or ${seq} was replaced`)
      else if (seq > last.seq + 1 && recordOf) report(`${range(last.seq + 1, seq - 1)} missing`)
      if (hash !== hashOf(previous, body)) report(`record ${seq} (${entry.at}) was changed`)
      else if (record !== undefined && !agrees(entry, record)) report(`record ${seq} (${entry.at}) was changed`)
      removed = entry.removed ?? removed
      last = { seq, hash }
      records += 1
    }
    await breathe()
  }

  if (recordOf) {
    if (start.seq > removed.seq) report(`${range(removed.seq + 1, start.seq)} missing`)
    else if (!isDeepStrictEqual(start, removed)) report('its first record was replaced')
    if (last.seq < chain.seq) report(`${range(last.seq + 1, chain.seq)} missing`)
    else if (last.hash !== chain.hash) report('its last record was replaced')
  }
  const named = problems.map(problem => `In the chain "${chain.stream}", ${problem}.`)
  return { id: chain.id, hostId: chain.hostId, records, head: last, problems: named }
}
