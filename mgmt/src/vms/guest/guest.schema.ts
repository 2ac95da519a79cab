import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { SshKeys } from '../../model/guest/cloud-init.schema.ts'
import { GUEST_LIMITS as LIMITS } from './guest.rules.ts'

const Reported = z.string().nullable()

/** What the system in a VM reports through its guest agent. The values are untrusted. */
export const Guest = z.strictObject({
  agent: z.boolean().meta({ description: 'false when no guest agent responds; then nothing else is known' }),
  agentVersion: Reported,
  system: Reported,
  kernel: Reported,
  hostName: Reported,
  timeZone: Reported,
  clockOffsetSeconds: z
    .number()
    .nullable()
    .meta({ description: 'offset of the guest clock from the host clock; positive when ahead' }),
  interfaces: z.array(z.strictObject({ name: z.string(), mac: Reported, addresses: z.array(z.string()) })),
  users: z.array(z.strictObject({ name: z.string(), since: Timestamp.nullable() })).meta({
    description: 'logged-in users',
  }),
  frozen: z.boolean().meta({ description: 'its file systems block writes until they are thawed' }),
  fileSystems: z.array(
    z.strictObject({
      mountPoint: z.string(),
      type: z.string(),
      totalBytes: z.number().nullable(),
      usedBytes: z.number().nullable(),
    }),
  ),
})
export type Guest = z.infer<typeof Guest>

export const GuestFreeze = z.strictObject({
  seconds: open(z.number().int().min(1).max(60).default(30)).meta({
    description: 'time after which they are thawed automatically',
  }),
})

const Argument = z.string().max(LIMITS.argument)
export const GuestCommand = z.strictObject({
  command: open(z.union([Argument.min(1), z.array(Argument).min(1).max(64)])).meta({
    description: "a command line for the guest's shell, or a program with its arguments; runs as root",
  }),
  input: open(z.string().max(LIMITS.input).default('')).meta({ description: 'standard input' }),
  timeoutSeconds: open(z.number().int().min(1).max(LIMITS.seconds).default(120)),
})
export type GuestCommand = z.infer<typeof GuestCommand>

export const GuestOutput = z.strictObject({
  exitCode: z.number().nullable().meta({ description: 'null when it was killed by a signal' }),
  stdout: z.string(),
  stderr: z.string(),
  truncated: z.boolean().meta({ description: 'the output was truncated' }),
})
export type GuestOutput = z.infer<typeof GuestOutput>

/** Any existing account: Windows and directory services have names with capitals, dots and spaces. */
const AnyUser = z.string().min(1).max(256)
export const GuestPasswordChange = z.strictObject({ user: open(AnyUser), password: open(z.string().min(1).max(256)) })
export const GuestSshKeys = z.strictObject({ user: open(AnyUser), sshKeys: open(SshKeys.min(1)) })

export const GuestDisk = z.strictObject({ diskId: refersTo('disks', Id) })

export const GuestFileQuery = z.strictObject({
  path: open(z.string().min(1).max(4096)).meta({ description: 'full path' }),
})
