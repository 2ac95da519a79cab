import type { InventoryDisk } from '../inventory.schema.ts'

/** Why a disk is not one file whose ranges can be read; undefined if it is. */
export function whyNotFlat(disk: InventoryDisk, datastoreType: string | null): string | undefined {
  if (disk.hasParent) return `${disk.label} has snapshots or is a linked clone, so it can only be exported.`
  if (disk.isRawDevice) return `${disk.label} is a raw device mapping.`
  if (disk.isEncrypted) return `${disk.label} is encrypted.`
  if (/vsan|vvol|pmem/i.test(datastoreType ?? ''))
    return `${disk.label} is on a datastore without disk files (${datastoreType}), so it can only be exported.`
  return undefined
}
