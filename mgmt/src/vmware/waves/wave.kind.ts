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
  /** VMware gives the `ref` of a VM that is gone to another one. */
  instanceUuid: z.string().optional(),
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
  /** The revision of the source, which was off, or the snapshot that is being copied. Null once it is out of date. */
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
  /** Stored before the VM is created. */
  vmId: Id.nullable(),
  /**
   * The revision of the source, or with `streamed` its base stamp. Null until the source has been seen off, and again
   * when it has run since the VM was created.
   */
  stamp: z.string().nullable(),
  /** `created`: the VM has the volumes, so they are no longer ours to delete. `started`: its guest may have run. */
  phase: z.enum(['preparing', 'created', 'started', 'complete']),
  /** The disks that the VM still reads from its source, in its order. */
  streamed: z.array(CopiedDisk).nullable(),
  wasRunning: z.boolean().optional(),
  /** What the base files of the streamed disks had: their IDs, and for each disk a digest of some of its blocks. */
  content: z.strictObject({ ids: z.array(z.string()), digests: z.array(z.string()) }).optional(),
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
  keepPowerState: z.boolean().optional(),
  allowFullCopy: z.boolean().optional(),
  continueOnFailure: z.boolean().optional(),
  /** These two require level 5. */
  ignoreFailedTest: z.boolean().optional(),
  keepSourceConnected: z.boolean().optional(),
  /** A request allows one shutdown, so that no repetition undoes what an administrator has done since. */
  mayShutDown: z.boolean().optional(),
  /** Whether the VM was running here when its return began. */
  wasRunning: z.boolean().optional(),
})
export type Request = z.infer<typeof Request>

export type RequestOptions = Omit<Request, 'action' | 'requestor' | 'at' | 'taskId' | 'mayShutDown' | 'wasRunning'>

const MemberState = z.strictObject({
  waveName: z.string(),
  request: Request.nullable(),
  /** Why the last request has failed. A request that is stored with an error undoes the failed one. */
  error: z.string().nullable(),
  /** The `at` of that request, which all its VMs share. */
  failedRequest: Timestamp.optional(),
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
