import type { Logger } from 'pino'
import type { HostRoles } from '../../core/api/roles.ts'
import type { Store } from '../../core/store/store.ts'
import { followMembers } from '../membership/members.ts'

export interface Roles extends HostRoles {
  /**
   * Runs `join` with this host counted as a witness already. Otherwise it could see the cluster's pools and networks
   * a moment before its own record, and connect to them.
   */
  joinAsWitness<T>(join: () => Promise<T>): Promise<T>
}

/** Follows the roles and zones in the members' records until `signal` is aborted. */
export async function followRoles(
  store: Store,
  { hostId, ...options }: { hostId: string; signal: AbortSignal; log: Pick<Logger, 'error' | 'warn'> },
): Promise<Roles> {
  const members = await followMembers(store, options)
  const listeners = new Set<() => void>()
  const summary = () =>
    members
      .all()
      .flatMap(({ id, isWitness, zone }) => (isWitness || zone ? [`${id} ${isWitness} ${zone}`] : []))
      .sort()
      .join()
  let known = summary()
  let isJoining = false
  members.onChange(() => {
    if (members.get(hostId) !== undefined) isJoining = false
    const current = summary()
    if (current === known) return
    known = current
    for (const listener of listeners) listener()
  })
  return {
    isWitness: id => members.get(id)?.isWitness === true || (isJoining && id === hostId),
    zoneOf: id => members.get(id)?.zone,
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    async joinAsWitness(join) {
      isJoining = true
      try {
        return await join()
      } catch (error) {
        isJoining = false
        throw error
      }
    },
  }
}
