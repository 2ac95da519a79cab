import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { VmDisk } from '../../model/vms/device-config.schema.ts'
import { Manifest, PackedFirmware } from '../backup/contents.rules.ts'

/** What an entry of the recycle bin needs beside its volumes. Each is stored by the id of the entry. */

export const SavedVm = z.strictObject({
  /** As in a backup, so that the same rules adapt it to what has changed since. */
  manifest: Manifest,
  /** Absent when it could not be read. */
  firmware: PackedFirmware.optional(),
  createdAt: Timestamp,
  snapshotCount: z.number().int(),
  /** What overlay networks had assigned to its adapters, by MAC address. */
  addresses: z.record(z.string(), z.string()),
  /** By the names in `VmContext.belongings`. */
  belongings: z.record(z.string(), z.unknown()),
})
export type SavedVm = z.infer<typeof SavedVm>

export const savedVmRecord = defineRecord({
  key: 'deleted-vms/',
  schema: SavedVm,
  secrets: { 'firmware.tpm': 'tpm-state' },
  scope: { follows: 'deleted-items' },
})

export const savedDiskRecord = defineRecord({
  key: 'deleted-disks/',
  schema: z.strictObject({ disk: VmDisk, position: z.number().int() }),
  scope: { follows: 'deleted-items' },
})
