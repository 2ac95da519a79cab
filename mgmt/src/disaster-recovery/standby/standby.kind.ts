import { z } from 'zod'
import { BackupInstallation } from '../../backups/catalog/backup.schema.ts'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord, type StoredRecord } from '../../core/kinds/declarations.ts'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { VmListing } from '../../vms/backup/origin.schema.ts'
import { tenancyReferences } from './mappings.rules.ts'
import { StandbyVmConfig, StandbyVmTestResult } from './standby.schema.ts'

export type StoredStandby = StoredRecord<StandbyVmConfig>

export const standbyKind = defineKind({
  name: 'standby-vms',
  noun: 'standby VM',
  scope: 'owner',
  restore: { never: 'Its disks are lost with its site, and its source may have changed since.' },
  config: StandbyVmConfig,
  protects: 'replica',
  permissions: { read: 'backups:read', write: 'backups:write' },
  references: {
    backupTargetId: { to: 'backup-targets', ids: config => (config.replication ? [] : [config.backupTargetId]) },
    poolId: { to: 'pools', ids: config => [config.poolId, ...config.diskMappings.map(({ poolId }) => poolId)] },
    networkId: { to: 'networks', ids: config => config.networkMappings.map(({ networkId }) => networkId) },
    ...tenancyReferences,
  },
})

const HeldDisk = z.strictObject({
  id: Id,
  volumeId: Id,
  sizeBytes: z.number(),
  /** A complete overlay of the volume, which has yet to be merged into it. */
  overlay: z.string().nullable(),
})
export type HeldDisk = z.infer<typeof HeldDisk>

/** Where a backup came from. A standby stays with it, also when that backup has expired. */
const HeldSource = z.strictObject({
  installation: BackupInstallation,
  vmCreatedAt: Timestamp,
  /** The `sourceInstallationId` that led to it. The installation may have had another id by then. */
  selectedId: Id.optional(),
})
export type HeldSource = z.infer<typeof HeldSource>

/** All that a failover needs, so that it works without the target. */
const Held = z.strictObject({
  backupTime: Timestamp,
  /** Settings and firmware state of the VM, as JSON. */
  contents: z.string(),
  /** The networks that the adapters of the VM use. */
  networks: z.array(z.strictObject({ id: Id, name: z.string() })),
  disks: z.array(HeldDisk),
  writtenBytes: z.number(),
  source: HeldSource.optional(),
  excludedDisks: z.array(z.string()).optional(),
})
export type Held = z.infer<typeof Held>

/** The VM of this site whose disks a replica began with, and whose place it takes when it fails back. */
const FormerVm = z.strictObject({
  projectId: Id.optional(),
  config: VmConfig,
  lists: z.array(VmListing).optional(),
})
export type FormerVm = z.infer<typeof FormerVm>

const StandbyState = z.strictObject({
  name: z.string(),
  /** Null until the first update is complete. */
  held: Held.nullable(),
  /** False from the beginning of an update until its overlays and spare volumes are gone. */
  isSettled: z.boolean(),
  /** Volumes that an update is filling, or has replaced. They are deleted when it ends. */
  spareVolumeIds: z.array(Id),
  /** Why the last update failed. */
  error: z.string().nullable(),
  lastTest: StandbyVmTestResult.nullable(),
  /** Volumes of a replica that no commit has yet. They stay when a transfer fails, so that the next one resumes. */
  incoming: z.array(HeldDisk).optional(),
  formerVm: FormerVm.optional(),
  /** When the source deleted its replication. */
  abandonedAt: Timestamp.optional(),
  /** Why the cycles of a replica are refused for lack of space. */
  refusal: z.string().nullable().optional(),
  /** The spare volumes that have keys for its logs. */
  keyVolumeIds: z.array(Id).optional(),
  /** When a failover to the newest state left it behind with its points, which end after their hours. Requires level 5. */
  failedOverAt: Timestamp.optional(),
})
export type StandbyState = z.infer<typeof StandbyState>

/** One write of it switches a standby from one backup to the next. */
export const standbyStateRecord = defineRecord({
  key: 'settings/standby-state-',
  schema: StandbyState,
  scope: { follows: 'standby-vms' },
})

const ReplicaCycle = z.strictObject({ position: z.string(), at: Timestamp, writtenBytes: z.number() })
export type ReplicaCycle = z.infer<typeof ReplicaCycle>

/** What changes with each cycle of a replica, apart from its state, which is large. */
export const replicaCycleRecord = defineRecord({
  key: 'settings/standby-cycle-',
  schema: ReplicaCycle,
  scope: { follows: 'standby-vms' },
})
