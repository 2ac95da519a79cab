import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { Obstacle } from '../../core/api/obstacle.schema.ts'
import { FORCE } from '../../host/guest-shutdown/guest-shutdown.schema.ts'

export const RollingStep = z.enum(['waiting', 'preparing', 'emptying', 'restarting', 'returning', 'done'])
export type RollingStep = z.infer<typeof RollingStep>

const HostOfAll = z.strictObject({
  id: Id,
  name: z.string(),
  step: RollingStep.meta({
    description:
      'preparing: the update is copied and installed; emptying: its VMs move or are shut down; returning: it has restarted, and has to be healthy before its maintenance ends',
  }),
  since: Timestamp.nullable().meta({ description: 'When this step began' }),
  waitsFor: z.string().nullable().meta({ description: 'What the next step waits for' }),
  isSkipped: z.boolean().meta({ description: 'It had the version already' }),
})

const shared = {
  version: z.string().nullable().meta({ description: 'The version to update to; null for a restart only' }),
  moveVms: z.boolean(),
  requestor: z.string(),
  startedAt: Timestamp,
  status: z.enum(['running', 'stopping', 'stopped', 'succeeded']).meta({
    description: 'stopping: it stops when the current host is done; stopped: it can be continued',
  }),
  error: z.strictObject({ hostId: Id, message: z.string() }).nullable(),
  taskId: Id,
}

/** The restart of all hosts of a cluster, one after another. */
export const RollingRestart = z.strictObject({ ...shared, hosts: z.array(HostOfAll) })
export type RollingRestart = z.infer<typeof RollingRestart>

export const RollingState = z.strictObject({ current: RollingRestart.nullable() })
export type RollingState = z.infer<typeof RollingState>

/** A host in the stored plan. Only the host itself works on its part, and only when it is its turn. */
const Turn = HostOfAll.extend({
  /** The boot in which the restart was requested. */
  bootId: z.string().nullable(),
  /** The version that was selected for the restart. */
  nextVersion: z.string().nullable(),
  /** The host has entered maintenance mode for this plan, and has to exit it. */
  isInMaintenance: z.boolean(),
  /** The host has begun, and has to be returned to normal, also after a failure. */
  hasBegun: z.boolean(),
})
export type Turn = z.infer<typeof Turn>

export const Plan = z.strictObject({
  format: z.literal(1),
  ...shared,
  /** The host that has the update. */
  sourceId: Id,
  taskHostId: Id,
  /** With `moveVms`: the VMs that could not be live migrated when a user began or continued it. */
  shutdownVmIds: z.array(z.string()).optional(),
  /** Guests that do not shut down are stopped. Requires level 5. */
  force: z.boolean().optional(),
  hosts: z.array(Turn),
})
export type Plan = z.infer<typeof Plan>

export const RollingRequest = z.strictObject({
  update: z.boolean().default(false).meta({ description: 'Install the update that was uploaded to this host' }),
  moveVms: z.boolean().default(true).meta({
    description:
      'Migrate VMs to other hosts. Shutting down those that cannot be live migrated is the loss `uptime`; with false, all are shut down',
  }),
  force: z.boolean().optional().meta(FORCE),
})
export type RollingRequest = z.infer<typeof RollingRequest>

export const RollingCheckQuery = z.strictObject({ update: z.enum(['true', 'false']).default('false') })

export const RollingCheck = z.strictObject({
  version: z.string().nullable().meta({ description: 'The version of the uploaded update' }),
  hosts: z.array(z.strictObject({ id: Id, name: z.string(), version: z.string() })).meta({
    description: 'In the order in which they restart',
  }),
  obstacles: z.array(z.string()).meta({ description: 'Empty when it can begin' }),
  obstacleDetails: z.array(Obstacle).optional().meta({ description: 'The same, with the hosts that they concern' }),
  warnings: z.array(z.string()),
})
export type RollingCheck = z.infer<typeof RollingCheck>

/** A host about its own restart. */
export const HostRestartCheck = z.strictObject({ version: z.string(), obstacles: z.array(z.string()) })
export type HostRestartCheck = z.infer<typeof HostRestartCheck>

export const ReadinessQuery = z.strictObject({
  updateBytes: z.coerce.number().int().min(0).optional().meta({ description: 'Size of the update that it will get' }),
})
