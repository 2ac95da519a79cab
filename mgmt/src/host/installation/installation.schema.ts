import { z } from 'zod'
import { Answers, WipePolicy } from '../../../../installer/answers.schema.ts'
import { Failed, Running, Succeeded } from '../../../../installer/browser.schema.ts'
import { Id } from '../../core/api/common.schema.ts'

/** The answer file's schema without the webhook and the final action, which are for unattended installations. */
export const InstallationAnswers = Answers.omit({ webhook: true, after: true })
export type InstallationAnswers = z.output<typeof InstallationAnswers>
/** The same before defaults are applied. */

export const InstallationRequest = z.strictObject({
  answers: InstallationAnswers,
  planId: z.string().max(64).meta({ description: 'Id of the plan that was shown; a different plan is refused' }),
  confirm: z.string().max(256).meta({ description: 'Path of the target disk, as named in the plan' }),
})
export type InstallationRequest = z.output<typeof InstallationRequest>

export const InstallationDisk = z.strictObject({
  path: z.string(),
  model: z.string(),
  serial: z.string(),
  sizeBytes: z.number(),
  transport: z.string().nullable(),
  rotational: z.boolean(),
  removable: z.boolean(),
  holds: z.enum(['nothing', 'installation', 'other']),
  contents: z.string().meta({ description: 'Its contents as text' }),
  encrypted: z.boolean().meta({ description: 'The installation on it is encrypted' }),
  policies: z.array(WipePolicy).meta({ description: 'Values of disks.wipe that can lead to an installation' }),
  unsuitable: z.string().nullable().meta({ description: 'Why it cannot be installed on; null: it can' }),
})
export type InstallationDisk = z.infer<typeof InstallationDisk>

export const InstallationStatus = z.discriminatedUnion('phase', [
  z.strictObject({ phase: z.literal('idle') }),
  z.strictObject({
    phase: z.literal('elsewhere').meta({ description: 'An installation is running on a console of this machine' }),
  }),
  Running.extend({ taskId: Id.nullable() }),
  Failed,
  Succeeded.extend({
    recoveryKey: z.boolean().meta({ description: 'A recovery key can be fetched, once' }),
  }),
])
export type InstallationStatus = z.infer<typeof InstallationStatus>

/** Disks that this machine could be installed on, and the progress of an installation. */
export const Installation = z.strictObject({
  live: z.boolean().meta({ description: 'This system runs from a medium or the network, and can be installed' }),
  hostId: Id,
  version: z.string().nullable(),
  uefi: z.boolean(),
  tpm2: z.boolean(),
  warnings: z
    .array(z.string())
    .optional()
    .meta({ description: 'Problems that do not prevent an installation, such as controllers without a driver' }),
  disks: z.array(InstallationDisk),
  status: InstallationStatus,
})
export type Installation = z.infer<typeof Installation>

export const InstallationPlan = z.strictObject({
  plan: z
    .strictObject({
      id: z.string(),
      mode: z.enum(['install', 'repair', 'reinstall']),
      disk: z.string().meta({ description: 'The value to send as "confirm"' }),
      text: z.string().meta({ description: 'The full plan as text' }),
      steps: z.array(z.string()),
      bytes: z.number().meta({ description: 'Bytes that all steps copy and verify' }),
    })
    .nullable(),
  refusals: z.array(
    z.strictObject({ code: z.string(), disk: z.string().nullable(), message: z.string(), remedy: z.string() }),
  ),
})
export type InstallationPlan = z.infer<typeof InstallationPlan>

export const InstallationRecoveryKey = z.strictObject({
  recoveryKey: z.string().meta({ description: 'Shown once, and not stored' }),
})
