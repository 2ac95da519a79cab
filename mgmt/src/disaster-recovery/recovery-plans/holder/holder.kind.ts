import { z } from 'zod'
import { Id, Timestamp } from '../../../core/api/common.schema.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { Claim, keptSettings } from '../plan.kind.ts'

/** A replica of the VM that this site has sent to another, or received from it. */
const Copy = z.strictObject({
  /** Of its standby. */
  id: Id,
  siteId: Id,
  isHere: z.boolean(),
  /** The other site has taken the VM over since this one sent the copy. */
  isSpent: z.boolean(),
})
export type Copy = z.infer<typeof Copy>

const Holding = z.strictObject({
  claim: Claim,
  /** The site that holds the VM, or that has reported a third one. Null for this site. */
  siteId: Id.nullable(),
  /** When the holder last changed, or the handover began. */
  since: Timestamp,
  /** Oldest first. Only the sites of these copies have a say. */
  copies: z.array(Copy),
  /** Of the replication that a failover has ended, until there is another. */
  settings: keptSettings.nullable(),
  /** The planned failover for which the VM was shut down here. */
  handover: z.strictObject({ standbyId: Id, attemptId: Id, wasRunning: z.boolean() }).nullable(),
  /** A failover was abandoned or undone, so the VM is started if it is off. Until this time, it may still shut down. */
  startUntil: Timestamp.nullable(),
  /** The adapters that were disconnected because the superseded VM was running. */
  nicIds: z.array(Id),
  /** An administrator of this site has agreed that the holder turns the superseded VM into a replica. */
  isDiscarded: z.boolean(),
})
export type Holding = z.infer<typeof Holding>

/**
 * Which site may run a VM (adr/0196), by its BIOS UUID, because its id can change. It outlives the VM, its replications
 * and their sites.
 */
export const holdingRecord = defineRecord({ key: 'settings/holder-', schema: Holding, scope: 'shared' })
