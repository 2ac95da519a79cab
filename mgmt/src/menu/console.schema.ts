import { z } from 'zod'
import { Password } from '../auth/auth.schema.ts'
import { Id } from '../core/api/common.schema.ts'
import { Task } from '../core/tasks/task.schema.ts'
import { Change } from '../host/changes/change.schema.ts'
import { KeyboardConfig } from '../host/keyboard/keyboard.schema.ts'
import { ManagementConfig } from '../host/management/management.schema.ts'
import { HostUpdate, InspectedUpdate } from '../updates/host/update.schema.ts'

/** Protocol between the console menu and the service over a local socket. Not part of the public API. */

/** Actions that work without the service. They are reported to it for the audit log. */
export const CONSOLE_ACTIONS = [
  'shell',
  'power-off',
  'reboot',
  'restart-service',
  'factory-reset',
  'free-up-space',
  'discard-damaged-files',
  'enable-terminal',
  'disable-terminal',
] as const
export type ConsoleAction = (typeof CONSOLE_ACTIONS)[number]

export const ConsoleStatus = z.strictObject({
  hostName: z.string(),
  /** The text of the idle console. */
  text: z.string(),
  health: z.string(),
  runningVms: z.number().int(),
  /** By their ids. */
  poolNames: z.record(z.string(), z.string()).optional(),
  /** Name of the cluster when it has lost quorum. */
  stuckCluster: z.string().optional(),
})
export type ConsoleStatus = z.infer<typeof ConsoleStatus>

export const PasswordReset = z.strictObject({ password: Password, revokeTokens: z.boolean() })
export const ConsoleNote = z.strictObject({ action: z.enum(CONSOLE_ACTIONS) })
export const ConsoleNetwork = z.strictObject({ config: ManagementConfig })
export const ConsoleKeyboard = KeyboardConfig
export const ConsoleChange = Change
export const ConsoleConfirm = z.strictObject({ confirmName: z.string().max(100) })
export const Nothing = z.strictObject({})

/** Maximum length of an update's head (updates/bundle.format.ts). */
export const HEAD_BYTES = 66 * 1024
export const ConsoleUpdate = HostUpdate
export const ConsoleInspected = InspectedUpdate
export const ConsoleInstall = z.strictObject({ allowOlder: z.boolean() })
export const ConsoleTask = Task
export const BundleBegun = z.strictObject({ taskId: Id, bundleId: Id })
