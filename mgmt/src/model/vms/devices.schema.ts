import { z } from 'zod'
import { open } from '../../core/api/field-marks.ts'

export const DiskBus = z.enum(['virtio', 'sata', 'scsi', 'pvscsi', 'lsi-sas', 'lsi-parallel', 'nvme']).meta({
  description: '`scsi` is VirtIO SCSI. UEFI firmware cannot boot from `pvscsi`, `lsi-sas` or `lsi-parallel`',
})
export type DiskBus = z.infer<typeof DiskBus>

export const NicModel = z.enum(['virtio', 'e1000e', 'e1000', 'vmxnet3'])
export type NicModel = z.infer<typeof NicModel>

/**
 * Earlier versions reject a record with a bus or model that they do not know, but ignore unknown keys. So a record has
 * the nearest value that they know, and the exact one beside it.
 */
export const StoredBus = z.strictObject({
  bus: z.enum(['virtio', 'sata', 'scsi']),
  controller: z.enum(['pvscsi', 'lsi-sas', 'lsi-parallel', 'nvme']).optional(),
})
export type StoredBus = z.infer<typeof StoredBus>

export const StoredModel = z.strictObject({
  model: z.enum(['virtio', 'e1000e']),
  emulates: z.enum(['e1000', 'vmxnet3']).optional(),
})
export type StoredModel = z.infer<typeof StoredModel>

const asUuid = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[\s{}-]/g, '')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')

/** Any 128 bits: VMware's UUIDs have no valid version or variant, and its .vmx files separate the bytes by spaces. */
export const BiosUuid = z
  .string()
  .max(64)
  .overwrite(asUuid)
  .regex(
    /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/,
    'use 32 hexadecimal digits, as in 564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b',
  )

export const SerialNumber = z
  .string()
  .trim()
  .min(1)
  .max(64)
  .regex(/^[\x20-\x7e]*$/, 'use printable ASCII characters only')

/** What a guest reads from SMBIOS, and licences are often bound to. */
export const Identity = z.strictObject({
  biosUuid: open(BiosUuid)
    .optional()
    .meta({ description: 'system UUID as the guest sees it; the id of the VM when absent' }),
  serialNumber: open(SerialNumber).optional().meta({ description: 'system serial number as the guest sees it' }),
})
export type Identity = z.infer<typeof Identity>
