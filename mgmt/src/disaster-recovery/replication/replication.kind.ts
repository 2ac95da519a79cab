import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineKind, defineRecord, type Resource } from '../../core/kinds/declarations.ts'
import { ReplicaLocation, ReplicationActivity, ReplicationConfig, ReplicationCycle } from './replication.schema.ts'

export type StoredReplication = Resource<ReplicationConfig>

/** It has no owner: whichever host has the VM runs it. */
export const replicationKind = defineKind({
  name: 'replications',
  noun: 'replication',
  scope: 'shared',
  restore: { never: 'It would overwrite the replica with the restored VM.' },
  config: ReplicationConfig,
  permissions: { read: 'backups:read', write: 'backups:write' },
  protects: 'replica',
  references: {
    vmId: { to: 'vms', ids: config => [config.vmId], weak: true },
    // Trust in a site can be withdrawn at any time.
    siteId: { to: 'sites', ids: config => [config.siteId], weak: true },
  },
})

const ReplicationProgress = z.strictObject({
  /** Null until the target has created it. */
  standby: ReplicaLocation.nullable(),
  /** The VM at the target whose disks the standby begins with, until it has them. */
  seedVmId: Id.nullable(),
  /** The user has put the replica into another pool of the VM's own host. */
  sharesHost: z.boolean(),
  replicaTime: Timestamp.nullable(),
  error: z.string().nullable(),
  activity: ReplicationActivity.nullable(),
  lastCycle: ReplicationCycle.nullable(),
  lastComparison: ReplicationCycle.nullable(),
})
export type ReplicationProgress = z.infer<typeof ReplicationProgress>

/** Stored, so that other hosts can show the age of a replica when the host of its VM has failed. */
export const replicationProgressRecord = defineRecord({
  key: 'settings/replication-progress-',
  schema: ReplicationProgress,
  scope: { follows: 'replications' },
})
