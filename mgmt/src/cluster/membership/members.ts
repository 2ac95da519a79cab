import type { Logger } from 'pino'
import { follow } from '../../core/store/follow.ts'
import type { Store } from '../../core/store/store.ts'
import { MEMBERS, type Member, toMember } from './member.store.ts'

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
  const note = (key: string, value: unknown) => {
    const id = key.slice(MEMBERS.length)
    try {
      if (value === undefined) members.delete(id)
      else members.set(id, toMember(key, value))
    } catch (error) {
      options.log.warn({ err: error, key }, 'the record of a member cannot be read')
    }
    for (const listener of listeners) listener()
  }
  await follow(store, MEMBERS, note, options)
  return {
    all: () => [...members.values()],
    get: hostId => members.get(hostId),
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
}
