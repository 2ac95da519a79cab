import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord, type StoredRecord } from '../../core/kinds/declarations.ts'
import { ImportWaveConfig, WaveAction, WaveTestResult } from './wave.schema.ts'

/** A VM of a wave, as it was found when it was added. */
const Member = z.strictObject({
  id: Id,
  /** The name or the ID by which the user has listed it. */
  listedAs: z.string(),
  ref: z.string(),
  name: z.string(),
  hostRef: z.string().nullable(),
  sizeBytes: z.number(),
  /** Its datastores keep disks as files, of which any range can be read. */
  hasFlatFiles: z.boolean(),
})
export type Member = z.infer<typeof Member>

const StoredConfig = ImportWaveConfig.extend({ vms: z.array(Member) })
export type WaveConfig = z.infer<typeof StoredConfig>
export type Wave = StoredRecord<WaveConfig>

export const waveKind = defineKind({
  name: 'import-waves',
  noun: 'import wave',
  scope: 'owner',
  since: 3,
  restore: { never: 'Its copies are lost with its site, and its source may have changed since.' },
  config: StoredConfig,
  permissions: { read: 'settings:read', write: 'settings:write' },
  references: { vmwareSourceId: { to: 'vmware-sources', ids: config => [config.vmwareSourceId] } },
})

const CopiedDisk = z.strictObject({
  key: z.number(),
  uuid: z.string().nullable(),
  sizeBytes: z.number(),
  poolId: Id,
  /** Stored before the volume is created. */
  volumeId: Id,
  /** The volume equals the source up to here. */
  doneBytes: z.number(),
  /** The volume differs from the source only where that has changed since. */
  changeId: z.string().nullable(),
})
export type CopiedDisk = z.infer<typeof CopiedDisk>

const Copy = z.strictObject({
  disks: z.array(CopiedDisk),
  /** Of the source, which was off. Null for the copy of a snapshot, which is out of date from the start. */
  stamp: z.string().nullable(),
  /** Null unless the volumes hold one complete state of the source. */
  completedAt: Timestamp.nullable(),
})
export type Copy = z.infer<typeof Copy>

/** Stored before the source is shut down, and until the VM has returned. */
const Cutover = z.strictObject({
  addresses: z.array(z.string()),
  /** The keys of the source's adapters that were set to connect. */
  connectedKeys: z.array(z.number()),
  isTemplate: z.boolean(),
  /** Stored before the VM is created, with the stamp that the source had then. */
  vmId: Id.nullable(),
  stamp: z.string().nullable(),
  /** `created`: the VM has the volumes, so they are no longer ours to delete. */
  phase: z.enum(['preparing', 'created', 'started', 'complete']),
  /** The disks that the VM still reads from its source, in its order. */
  streamed: z.array(CopiedDisk).nullable(),
})
export type Cutover = z.infer<typeof Cutover>

/** It stays until it has succeeded, has failed or is cancelled, and so outlasts a restart. */
const Request = z.strictObject({
  action: WaveAction.exclude(['test']),
  requestor: z.string(),
  at: Timestamp,
  taskId: Id,
  force: z.boolean().optional(),
  start: z.boolean().optional(),
  shutdownSeconds: z.number().optional(),
})
export type Request = z.infer<typeof Request>

const MemberState = z.strictObject({
  waveName: z.string(),
  request: Request.nullable(),
  error: z.string().nullable(),
  notes: z.array(z.string()),
  /** The source may have a snapshot or an export lease of ours. Set before either is requested. */
  needsCleanUp: z.boolean(),
  copy: Copy.nullable(),
  lastTest: WaveTestResult.nullable(),
  cutover: Cutover.nullable(),
  hasReturned: z.boolean(),
})
export type MemberState = z.infer<typeof MemberState>

/** By the ids of the wave and the member. A VM that is only planned has none. */
export const memberStateRecord = defineRecord({
  key: 'settings/import-wave-vm-',
  schema: MemberState,
  scope: { follows: 'import-waves' },
})
