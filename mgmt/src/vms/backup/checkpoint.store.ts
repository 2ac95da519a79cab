import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'

/** The moment of a VM's last backup in one repository, or of the last cycle of its replication. */
const Checkpoint = z.strictObject({
  /** Of the repository. */
  id: z.string(),
  /** Of the bitmaps; never reused. */
  name: z.string(),
  backupId: z.string(),
  /** Of the VM. A revert or a restore changes it. */
  generationId: z.string().optional(),
  /** In bytes, by the names of the disks. */
  sizes: z.record(z.string(), z.number()),
  /**
   * By the names of the disks: a `BlockMap` of changes that their bitmap or their snapshot does not show, such as those
   * before a move. Null when they are not known. A snapshot is trusted only with such a map.
   */
  carried: z.record(z.string(), z.string().nullable()).optional(),
  /** When all disks were last read in full. */
  auditedAt: Timestamp,
})
export type Checkpoint = z.infer<typeof Checkpoint>

const checkpointsRecord = defineRecord({
  key: 'settings/checkpoints-of-vm-',
  schema: z.strictObject({ checkpoints: z.array(Checkpoint) }),
  scope: { follows: 'vms' },
})

/** Each costs QEMU 2 MiB per TiB of disk. Those of deleted targets are displaced in time. */
const MAX_CHECKPOINTS = 8

export function checkpointStore({ store }: Pick<Core, 'store'>) {
  const records = openRecords(store, checkpointsRecord)
  const of = async (vmId: string): Promise<Checkpoint[]> =>
    (await records.listReadable(vmId))[0]?.value.checkpoints ?? []
  return {
    of,
    /** Replaces the one of the same repository. */
    async add(vmId: string, checkpoint: Checkpoint): Promise<void> {
      const others = (await of(vmId)).filter(({ id }) => id !== checkpoint.id)
      await records.put(vmId, { checkpoints: [...others, checkpoint].slice(-MAX_CHECKPOINTS) })
    },
    async remove(vmId: string, id: string): Promise<void> {
      await records.put(vmId, { checkpoints: (await of(vmId)).filter(each => each.id !== id) })
    },
    async carry(vmId: string, name: string, disk: string, changes: string | null): Promise<void> {
      const [record] = await records.listReadable(vmId)
      if (!record?.value.checkpoints.some(each => each.name === name)) return
      const checkpoints = record.value.checkpoints.map(each =>
        each.name === name ? { ...each, carried: { ...each.carried, [disk]: changes } } : each,
      )
      // After a live migration, both hosts write the record.
      if ((await records.put(vmId, { checkpoints }, record.revision)) === undefined)
        throw new ApiError('locked', 'Another host has just changed the backup state of this VM. Try again.')
    },
    /**
     * Makes the next backups read everything. Required before a backing file loses its bitmaps while its overlay keeps
     * them: what is left would look complete.
     */
    async forget(vmId: string): Promise<void> {
      if (await records.has(vmId)) await records.delete(vmId)
    },
  }
}
