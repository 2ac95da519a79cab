import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { hostKind } from '../../../host/overview/host.kind.ts'

/** The access data of a cluster, including the keys, so it is never shown. */
const Access = z.strictObject({
  monitors: z.array(z.string()),
  user: z.string(),
  key: z.string(),
  pool: z.string(),
  /** Set for a cluster that was created here. */
  own: z.strictObject({ fsid: z.string(), adminKey: z.string(), monitorKey: z.string() }).optional(),
  /** The hosts of the two sides that a witness decides between, by their names in Ceph. */
  sides: z.array(z.array(z.string())).optional(),
  /** During a change of the network: the hosts whose turn has not come, and where they are. */
  staying: z.array(z.strictObject({ id: z.string(), network: z.string().nullable() })).optional(),
  /** The cluster was removed: its hosts erase their part when they see this. */
  isRemoved: z.boolean().optional(),
})
export type CephAccess = z.infer<typeof Access>
type Staying = NonNullable<CephAccess['staying']>
export type OwnAccess = CephAccess & { own: NonNullable<CephAccess['own']> }

const accessRecord = defineRecord({
  key: 'settings/ceph-',
  schema: Access,
  secrets: { key: 'ceph-key', 'own.adminKey': 'ceph-admin-key', 'own.monitorKey': 'ceph-monitor-key' },
  scope: { follows: 'pools' },
})

/** Every host of a cluster reads them, since all use the pools. */
export function cephStore(store: Store) {
  const records = openRecords(store, accessRecord)
  /** Several hosts change it. Does nothing when the pool was removed in the meantime. */
  const update = async (poolId: string, change: (now: CephAccess) => CephAccess) =>
    void (await records.change(poolId, current => {
      if (current === undefined || current.value.isRemoved === true) return undefined
      const next = change(current.value)
      return isDeepStrictEqual(current.value, next) ? undefined : next
    }))
  return {
    async get(poolId: string): Promise<CephAccess | undefined> {
      return (await records.get(poolId))?.value
    },
    async put(poolId: string, access: CephAccess): Promise<void> {
      await records.put(poolId, access)
    },
    /** Stores what a host has read from Ceph for all hosts. */
    publish: (poolId: string, change: Pick<CephAccess, 'monitors' | 'sides'>) =>
      update(poolId, now => {
        const { sides, ...others } = { ...now, ...change }
        return { ...others, ...(sides && { sides }) }
      }),
    changeStaying: (poolId: string, change: (staying: Staying) => Staying) =>
      update(poolId, ({ staying: before = [], ...others }) => {
        const staying = change(before)
        return { ...others, ...(staying.length > 0 && { staying }) }
      }),
    /** Other hosts have to learn that they can erase their part. */
    async remove(poolId: string): Promise<void> {
      const hosts = await readKind(store, hostKind).ids()
      const value: CephAccess = { monitors: [], user: '', key: '', pool: '', isRemoved: true }
      await (hosts.length > 1 ? records.put(poolId, value) : records.delete(poolId))
    },
  }
}
export type CephStore = ReturnType<typeof cephStore>
