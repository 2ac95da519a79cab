import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

/** A VM keeps track of its changes for as many repositories. */
export const MAX_DRIVES = 8

export const BackupDrive = z.strictObject({
  id: z.uuid().meta({ description: 'of its file system' }),
  name: z
    .string()
    .trim()
    .min(1)
    .max(80)
    .regex(/^\P{C}+$/u, 'contains an invalid character'),
})
export type BackupDrive = z.infer<typeof BackupDrive>

export const UsbBackupLocation = z.strictObject({
  type: z.literal('usb'),
  hostId: Id,
  drives: z.array(BackupDrive).min(1).max(MAX_DRIVES).meta({ description: 'each has a repository of its own' }),
})
export type UsbBackupLocation = z.infer<typeof UsbBackupLocation>

export const UsbDisk = z.strictObject({
  id: z.string().meta({ description: 'as in the list of the disks of the host' }),
  model: z.string(),
  sizeBytes: z.number(),
  contents: z.string().nullable().meta({ description: 'its contents as text; null when it is blank' }),
  drive: z
    .string()
    .nullable()
    .meta({ description: 'its id in a backup target; null until it is formatted for backups' }),
  problem: z.string().nullable().meta({ description: 'why it can be neither formatted nor added to a target' }),
})
export type UsbDisk = z.infer<typeof UsbDisk>
export const UsbDiskList = z.strictObject({ items: z.array(UsbDisk) })

export const BackupDriveParams = z.strictObject({ id: Id, drive: z.uuid() })
