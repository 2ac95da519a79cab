import { type FollowOptions, openRecords, openSingleton } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { failoverSettingsRecord, leaseRecord } from '../../model/members/failover.kind.ts'
import type { FailoverSettings, Lease } from '../../model/members/failover.schema.ts'

const DISABLED: FailoverSettings = { enabled: false }

export interface StoredLease {
  lease: Lease
  revision: number
}

export function failoverStore(store: Store) {
  const settings = openSingleton(store, failoverSettingsRecord)
  const leases = openRecords(store, leaseRecord)
  return {
    settings: async () => (await settings.get())?.value ?? DISABLED,
    followSettings: (listener: (current: FailoverSettings) => void, options: FollowOptions) =>
      settings.follow(found => listener(found?.value ?? DISABLED), options),
    put: async (next: FailoverSettings): Promise<void> => void (await settings.put(next)),
    lease: async (hostId: string): Promise<Lease | undefined> => (await leases.get(hostId))?.value,
    async storedLease(hostId: string): Promise<StoredLease | undefined> {
      const found = await leases.get(hostId)
      return found && { lease: found.value, revision: found.revision }
    },
    leases: async (): Promise<StoredLease[]> =>
      (await leases.list()).map(({ value, revision }) => ({ lease: value, revision })),
    followLeases: leases.follow,
    /** The condition that a host has not renewed its lease since `revision`. */
    fence: leases.condition,
    /** Resolves when this host's copy has everything that the cluster has committed so far. Throws without quorum. */
    async catchUp(hostId: string): Promise<void> {
      // Whether the condition holds does not matter: without one, etcd would respond without asking the majority.
      await transact(store, [leases.unchanged(hostId, 0)])
    },
    /** Resolves with the new revision; undefined when the lease is no longer at `revision`. */
    replace: (lease: Lease, revision: number): Promise<number | undefined> => leases.put(lease.hostId, lease, revision),
    remove: async (hostId: string): Promise<void> => void (await leases.delete(hostId)),
  }
}
export type FailoverStore = ReturnType<typeof failoverStore>
