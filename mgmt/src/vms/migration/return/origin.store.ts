import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import type { Store } from '../../../core/store/store.ts'

/** A VM that maintenance mode has migrated away from the host `homeId`. */
const Origin = z.strictObject({
  vmId: Id,
  homeId: Id,
  /** Where evacuations have sent it since. On any other host, something else has migrated it. */
  hostIds: z.array(Id),
  /** The local pools that its disks were copied from. */
  poolIds: z.array(Id),
})
export type Origin = z.infer<typeof Origin>

/** By VM and former host. */
const originRecord = defineRecord({ key: 'settings/evacuated-vm-', schema: Origin, scope: 'cluster' })

export function originStore(store: Store) {
  const records = openRecords(store, originRecord)
  const ofHost = async (hostId: string) => (await records.listReadable()).filter(({ value }) => value.homeId === hostId)
  return {
    ofHost: async (hostId: string): Promise<Origin[]> => (await ofHost(hostId)).map(({ value }) => value),
    get: async ({ vmId, homeId }: Pick<Origin, 'vmId' | 'homeId'>) => (await records.get(`${vmId}-${homeId}`))?.value,

    /** Called before the migration, so that no crash loses the origin. Hosts that evacuated the VM earlier keep theirs. */
    async noteEvacuation({ vmId, homeId, poolIds }: Omit<Origin, 'hostIds'>, targetId: string): Promise<void> {
      const earlier = (await records.listReadable(vmId)).filter(
        ({ value }) => value.homeId !== homeId && value.hostIds.includes(homeId),
      )
      await transact(store, [
        records.putting(`${vmId}-${homeId}`, { vmId, homeId, hostIds: [targetId], poolIds }),
        ...earlier.map(({ id, value }) =>
          records.putting(id, { ...value, hostIds: [...new Set([...value.hostIds, targetId])] }),
        ),
      ])
    },

    /**
     * For any other migration: returns what to call when it has succeeded. The VM then stays where it was put, unless it
     * has only returned to one of several hosts that evacuated it.
     */
    async beforeMigration(vmId: string, targetId: string): Promise<() => Promise<void>> {
      const all = await records.listReadable(vmId)
      const home = all.filter(({ value }) => value.homeId === targetId)
      return async () => {
        for (const { id, revision } of home.length > 0 ? home : all) await records.delete(id, revision)
      }
    },

    async forget(hostId: string): Promise<void> {
      for (const { id } of await ofHost(hostId)) await records.delete(id)
    },
  }
}
