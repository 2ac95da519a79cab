import { z } from 'zod'
import { Id, Name } from '../../core/api/common.schema.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { MaxLagSeconds } from '../standby/standby.schema.ts'
import { ReplicaLocation, ReplicationConfig, ReplicationTargets } from './replication.schema.ts'

/** What the two ends of a replication ask of each other. `id` is that of both the replication and its standby. */

const operation = <Request extends z.ZodRawShape, Response extends z.ZodRawShape>(
  name: string,
  request: Request,
  response: Response,
) => ({ name: `replication.${name}`, request: z.object(request), response: z.object(response) })

/** See `encodePosition`. */
const Position = z.string().regex(/^[\w-]{1,120}$/)
/** The time since a capture. Each side uses its own clock, so that a wrong one cannot hide an old replica. */
const AgeMs = z.number().min(0).max(86_400_000)

/** `encrypted` is only sent on request, because a site of 0.2.0 refuses a pool with that field. */
export const LIST_TARGETS = operation(
  'list-targets',
  { withEncryption: z.boolean().optional() },
  ReplicationTargets.shape,
)

/** Creates the standby, unless it exists. */
export const ATTACH = {
  ...operation(
    'attach',
    {
      id: Id,
      ...ReplicationConfig.pick({ vmId: true, targetHost: true, targetPool: true }).shape,
      vmName: Name,
      sizeBytes: z.number().min(0),
      maxLagSeconds: MaxLagSeconds.nullable(),
      seedVmId: Id.nullable(),
      nics: z.array(z.object({ mac: z.string().max(17), network: z.string().min(1).max(100) })).max(LIMITS.nics.max),
    },
    ReplicaLocation.shape,
  ),
  auditTarget: ({ id }: { id: string }) => `standby-vms/${id}`,
}
export type Attachment = z.infer<typeof ATTACH.request>

/** The standby that an earlier replication of this VM has left. A replication with its id adopts it. */
export const FIND_STANDBY = operation('find-standby', ReplicationConfig.pick({ vmId: true, targetHost: true }).shape, {
  id: Id.nullable(),
})

/** The source has deleted the replication. */
export const DETACH = {
  ...operation('detach', { id: Id }, {}),
  auditTarget: ({ id }: { id: string }) => `standby-vms/${id}`,
}

/** Begins each cycle. `needsCopy`: some volume has to be filled, even if the guest has written nothing. */
export const GET_POSITION = operation(
  'get-position',
  { id: Id, maxLagSeconds: MaxLagSeconds.nullable() },
  { position: Position.nullable(), needsCopy: z.boolean() },
)

/** Ends a cycle that has found no change. */
export const CONFIRM = operation('confirm', { id: Id, position: Position, ageMs: AgeMs }, {})

/** Opens the stream for the engine. `contents` are the settings and the firmware state, if they have changed. */
export const TRANSFER = operation(
  'transfer',
  { id: Id, position: Position, ageMs: AgeMs, contents: z.string().optional() },
  {},
)
export type TransferRequest = z.infer<typeof TRANSFER.request>

/** To the host of the source VM. It responds when the cycle has ended. */
export const RUN_CYCLE = operation('run-cycle', { id: Id }, {})

/** A first copy over a slow line can take days. */
export const CYCLE_TIMEOUT_MS = 14 * 86_400_000
