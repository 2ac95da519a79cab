import { z } from 'zod'
import { BackupInstallation } from '../../backups/catalog/backup.schema.ts'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { addressField, FailoverPreview, tenancyFields } from './mappings.schema.ts'
import { pointFields, RecoveryPointRetention } from './points.schema.ts'

/** Clients rely on each standby having a `backupTargetId`, so a replica has the nil UUID. */
export const NO_BACKUP_TARGET = '00000000-0000-0000-0000-000000000000'

export const MAX_NETWORK_MAPPINGS = 100

export const MaxLagSeconds = z.number().int().min(10).max(31_536_000)

export const StandbyVmConfig = z.strictObject({
  backupTargetId: Id.meta({ description: 'the nil UUID for a replica' }),
  replication: z
    .strictObject({
      id: Id,
      siteId: Id.nullable().meta({ description: 'null for this cluster' }),
      maxLagSeconds: MaxLagSeconds.nullable().meta({
        description: 'the limit at the source; null while it is paused there',
      }),
    })
    .optional()
    .meta({ description: 'makes it a replica: this replication updates it, instead of backups', readOnly: true }),
  sourceVmId: Id.meta({ description: 'the VM whose backups it follows; usually of another installation' }),
  sourceInstallationId: Id.optional().meta({
    description:
      'the installation that it follows, if several back up a VM with that id: `installation.id` of a backup',
  }),
  enabled: z.boolean().meta({ description: 'a paused standby is only updated on request, and raises no alert' }),
  poolId: Id.nullable().meta({ description: 'a pool that stores files; null for local storage' }),
  diskMappings: z
    .array(z.strictObject({ id: Id.meta({ description: 'of a disk in the backup' }), poolId: Id }))
    .max(LIMITS.disks.max)
    .meta({ description: 'other pools for single disks' }),
  networkMappings: z
    .array(
      z.strictObject({
        from: z.string().min(1).max(100).meta({ description: 'name of a network in the backup' }),
        networkId: Id.nullable().meta({ description: 'null omits its adapters' }),
        ...addressField,
      }),
    )
    .max(MAX_NETWORK_MAPPINGS)
    .meta({
      description: 'a network that is not listed maps to the one with its name, except for a replica from another site',
    }),
  ...tenancyFields,
  maxLagHours: z.number().int().min(1).max(8760).meta({ description: 'an older state raises an alert' }),
  maxLagSeconds: MaxLagSeconds.optional().meta({
    description: 'an older replica raises an alert; when absent, the limit at the source, and at most `maxLagHours`',
  }),
  keepAbandonedDays: z.number().int().min(0).max(3650).nullable().optional().meta({
    description: 'how long a replica stays after its replication was deleted; 30 when absent, null for no limit',
  }),
  bandwidthMiBps: z.number().int().min(1).max(100_000).nullable().meta({ description: 'limit for its updates' }),
  recoveryPoints: RecoveryPointRetention.optional().meta({ description: 'that a replica keeps; 24 hours when absent' }),
})
export type StandbyVmConfig = z.infer<typeof StandbyVmConfig>
const { shape } = StandbyVmConfig

export const StandbyVmCreate = z.strictObject({
  name: Name.meta({ description: 'also that of the VM after a failover' }),
  backupTargetId: Id,
  sourceVmId: shape.sourceVmId,
  sourceInstallationId: shape.sourceInstallationId,
  enabled: shape.enabled.default(true),
  poolId: shape.poolId.default(null),
  diskMappings: shape.diskMappings.default([]),
  networkMappings: shape.networkMappings.default([]),
  ...tenancyFields,
  maxLagHours: shape.maxLagHours.default(36),
  bandwidthMiBps: shape.bandwidthMiBps.default(null),
})
export const StandbyVmUpdate = StandbyVmConfig.omit({ sourceVmId: true, replication: true })
  .extend({ name: Name })
  .partial()

export const StandbyVmTestResult = z.strictObject({
  status: z.enum(['passed', 'unconfirmed', 'failed']).meta({ description: 'as for the boot test of a backup' }),
  message: z.string(),
  at: Timestamp,
  pointAt: Timestamp.optional().meta({ description: 'of the recovery point, if one was chosen' }),
})

export const StandbyVm = z.strictObject({
  id: Id,
  name: Name,
  config: StandbyVmConfig,
  state: z.strictObject({
    hostId: Id,
    status: z.enum(['empty', 'ready', 'lagging', 'failed', 'paused', 'source-paused', 'abandoned']).meta({
      description:
        'failed: its last update has; paused: at this site; abandoned: its replication was deleted, or its site removed. Whenever it has a backupTime, it can be started',
    }),
    problem: z.string().nullable(),
    expiresAt: Timestamp.optional().meta({
      description:
        'when it is deleted: a replica that has failed over after the hours of its points, and an abandoned one unless it is paused, in a recovery plan, or being tested',
    }),
    isReady: z.boolean().optional().meta({ description: 'it is current, and the dry run of its failover has passed' }),
    preview: FailoverPreview.optional(),
    backupTime: Timestamp.nullable().meta({ description: 'of the backup or the cycle that its disks equal' }),
    installation: BackupInstallation.optional().meta({ description: 'that made this backup' }),
    excludedDisks: z.array(z.string()).optional().meta({ description: 'names of the disks that this backup lacks' }),
    writtenBytes: z.number().nullable().meta({ description: 'by its last update' }),
    disks: z.array(z.strictObject({ id: Id, volumeId: Id, sizeBytes: z.number() })),
    networks: z.array(z.strictObject({ from: z.string(), networkId: Id.nullable() })).meta({
      description: 'those of its adapters, and what they map to now',
    }),
    taskId: z.string().nullable(),
    testVmId: Id.nullable().meta({ description: 'the temporary VM of the test that is running' }),
    lastTest: StandbyVmTestResult.nullable(),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type StandbyVm = z.infer<typeof StandbyVm>

export const StandbyVmTestStart = z.strictObject({
  minutes: z.number().int().min(1).max(1440).default(30).meta({ description: 'the test ends after this time' }),
  at: pointFields.at,
})

export const StandbyVmFailover = z.strictObject({
  update: z.boolean().optional().meta({
    description:
      'gets the newest backup or a last cycle first, and fails if it cannot; false needs neither target nor source. By default true, unless the standby is paused or `at` is given',
  }),
  ...pointFields,
  name: Name.optional().meta({ description: 'of the VM; when absent, the `name` in the preview of the standby' }),
  start: z.boolean().default(true),
  networkMappings: shape.networkMappings.optional().meta({ description: 'take precedence over those of the standby' }),
  ...tenancyFields,
})
export type StandbyVmFailover = z.infer<typeof StandbyVmFailover>
