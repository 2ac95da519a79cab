import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { ScheduleHandover } from '../../model/schedules/schedule.schema.ts'

/** What high availability stores about each VM, by its id. */

/**
 * While this record exists, the host of the VM starts it only after a commit that sets `isOn`. So `isOn: false` proves
 * that the VM is not running, even on a host that is isolated. It proves nothing in a later generation of the cluster:
 * after forced quorum, the missing hosts may still have a quorum of their own.
 */
export const PowerRecord = z.strictObject({ isOn: z.boolean(), generation: z.number().int() })
export type PowerRecord = z.infer<typeof PowerRecord>
export const powerRecord = defineRecord({ key: 'settings/failover-power-', schema: PowerRecord, scope: 'cluster' })

/** This host has lost its membership, and its former cluster may be running the VM or using its volumes. */
export const disputedRecord = defineRecord({ key: 'settings/disputed-vm-', schema: z.strictObject({}), scope: 'host' })

/** Both the cluster and a host that returned after a forced quorum had changed the VM. */
export const conflictRecord = defineRecord({
  key: 'settings/failover-conflict-',
  schema: z.strictObject({ hostName: z.string() }),
  scope: 'cluster',
})

/**
 * The VM that was created at this time has been deleted. After a forced quorum, a host that still has the VM could not
 * tell otherwise whether the others have deleted it, or have never seen it.
 */
export const deletedRecord = defineRecord({
  key: 'settings/deleted-vm-',
  schema: z.strictObject({ createdAt: Timestamp }),
  scope: 'cluster',
})

/** The VM has been protected, so a user expects it to be. */
export const protectedRecord = defineRecord({
  key: 'settings/failover-protected-',
  schema: z.strictObject({}),
  scope: 'cluster',
})

/** The local state of a VM: firmware files, compressed and in base64. */
const Kept = z.strictObject({
  variables: z.string().optional(),
  tpm: z.string().optional(),
  ...ScheduleHandover.shape,
})
export const firmwareRecord = defineRecord({
  key: 'settings/failover-state-',
  schema: Kept,
  secrets: { tpm: 'tpm-state' },
  scope: { follows: 'vms' },
})

/** Recent attempts to restart a VM. `due`: it is off, and has to be started. `abandoned`: it waits for a user. */
export const Restarts = z.strictObject({
  attempts: z.array(z.strictObject({ hostId: Id, at: Timestamp })),
  state: z.enum(['due', 'started', 'abandoned']),
})
export type Restarts = z.infer<typeof Restarts>
export const restartRecord = defineRecord({ key: 'settings/failover-restarts-', schema: Restarts, scope: 'cluster' })

/** A VM that was taken from a failed host, until its new host has finished with it. It starts `after` these VMs. */
export const arrivalRecord = defineRecord({
  key: 'settings/failover-arrival-',
  schema: z.strictObject({ after: z.array(Id) }),
  scope: 'cluster',
})

/** A VM that a failed host has to discard when it returns. */
export const Leftover = z.strictObject({
  vmId: Id,
  hostId: Id,
  /** Deleted snapshots whose saved states the host still has. */
  snapshotIds: z.array(Id).optional(),
})
export type Leftover = z.infer<typeof Leftover>

/** The id is that of the VM, followed by that of the host. */
export const leftoverRecord = defineRecord({ key: 'settings/failover-leftover-', schema: Leftover, scope: 'cluster' })
