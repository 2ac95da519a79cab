import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix, recordKey } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import { FailoverSettings, Lease } from './failover.schema.ts'

export const SETTINGS_KEY = recordKey('settings', 'high-availability')
export const LEASES = `${kindPrefix('settings')}failover-lease-`
export const leaseKey = (hostId: string): string => `${LEASES}${hostId}`

export interface StoredLease {
  lease: Lease
  revision: number
}

export const readSettings = (value: unknown): FailoverSettings =>
  value === undefined ? { enabled: false } : parseStored(FailoverSettings, value)

export const failoverStore = (store: Store) => ({
  settings: async () => readSettings((await store.get(SETTINGS_KEY))?.value),
  async put(settings: FailoverSettings): Promise<void> {
    await store.commit([{ op: 'put', key: SETTINGS_KEY, value: FailoverSettings.parse(settings) }])
  },
  async lease(hostId: string): Promise<Lease | undefined> {
    const value = (await store.get(leaseKey(hostId)))?.value
    return value === undefined ? undefined : parseStored(Lease, value)
  },
  async leases(): Promise<StoredLease[]> {
    const { entries } = await store.list(LEASES)
    return entries.map(({ value, revision }) => ({ lease: parseStored(Lease, value), revision }))
  },
  /** Resolves when the copy of this host has all that the cluster has decided so far. Throws without quorum. */
  async catchUp(hostId: string): Promise<void> {
    // Whether the condition holds does not matter: without one, etcd would respond without asking the majority.
    await store.commit([], [{ key: leaseKey(hostId), revision: 0 }])
  },
  async renew(lease: Lease): Promise<void> {
    await store.commit([{ op: 'put', key: leaseKey(lease.hostId), value: Lease.parse(lease) }])
  },
  async remove(hostId: string): Promise<void> {
    await store.commit([{ op: 'delete', key: leaseKey(hostId) }])
  },
})
export type FailoverStore = ReturnType<typeof failoverStore>
