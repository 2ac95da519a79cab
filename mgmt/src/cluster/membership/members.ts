import type { Logger } from 'pino'
import { openRecords, type Revised } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import type { Member, MemberRecord } from './member.store.ts'

/** The hosts of the cluster according to their records, in memory. */
export interface Members {
  /** Without those that this version cannot read; empty on a host without a cluster. */
  all(): Member[]
  get(hostId: string): Member | undefined
  /** Called after every change. */
  onChange(listener: () => void): () => void
}

/** Resolves when all members are known, and follows them until `signal` is aborted. */
export async function followMembers(
  store: Store,
  options: { signal: AbortSignal; log: Pick<Logger, 'error' | 'warn'> },
): Promise<Members> {
  const members = new Map<string, Member>()
  const listeners = new Set<() => void>()
  const records = openRecords(store, memberRecord)
  const note = (id: string, found: Revised<MemberRecord> | undefined) => {
    if (found === undefined) members.delete(id)
    else members.set(id, { ...found.value, id })
    for (const listener of listeners) listener()
  }
  await records.follow(note, options)
  return {
    all: () => [...members.values()],
    get: hostId => members.get(hostId),
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
}
