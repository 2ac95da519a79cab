import { z } from 'zod'
import { Id, Name, ResourceRef, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord, type StoredRecord } from '../../core/kinds/declarations.ts'
import { BIN_LEVEL, DeletedType, RecycleBinSettings } from './bin.schema.ts'

const BinRecord = z.strictObject({
  type: DeletedType,
  resourceId: Id,
  /** Neither is a reference: an entry keeps nothing from being deleted. */
  projectId: Id.optional(),
  folderId: Id.optional(),
  vm: ResourceRef.optional(),
  deletedBy: z.string(),
  expiresAt: Timestamp,
  /** With their former names. Their own records have the id of the entry as `binId`. */
  volumes: z.array(z.strictObject({ id: Id, name: Name, poolId: Id, sizeBytes: z.number() })),
  /** What purging it frees, by the id of the pool. */
  usedBytes: z.record(Id, z.number()),
  /** Why the service purges it, as a sentence. */
  purgeReason: z.string().optional(),
})
export type BinConfig = z.infer<typeof BinRecord>
export type BinEntry = StoredRecord<BinConfig>

export const binKind = defineKind({
  name: 'deleted-items',
  singular: 'deleted-item',
  noun: 'deleted item',
  scope: 'owner',
  since: BIN_LEVEL,
  restore: { never: 'The recycle bin is in no backup.' },
  config: BinRecord,
  permissions: { read: 'vms:read', write: 'vms:write' },
  uniqueNames: false,
  events: 'manual',
  // Every host lists the records of all. Each route says which one changes an entry.
  servedBy: 'any',
  isFollowed: false,
})

export const binSettingsRecord = defineRecord({
  key: 'settings/recycle-bin',
  schema: RecycleBinSettings,
  scope: 'installation',
})
