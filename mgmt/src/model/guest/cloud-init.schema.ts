import { z } from 'zod'
import { NameServer } from '../../core/api/address.schema.ts'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { open, readOnly } from '../../core/api/field-marks.ts'
import { withPrefixLength } from '../../core/lib/ip.ts'
import { GUEST_USER, HOST_NAME, CLOUD_INIT_LIMITS as LIMITS, PACKAGE } from './cloud-init.rules.ts'
import { RAW_FORMATS } from './raw-user-data.rules.ts'
import { MAX_KEY_LENGTH, readSshKeys } from './ssh-key.rules.ts'

export const GuestUser = z.string().regex(GUEST_USER, 'use lower-case letters, digits, "-" and "_", 32 at most')

const SshKeyText = z
  .string()
  .max(MAX_KEY_LENGTH, { abort: true })
  .superRefine((text, context) => {
    const { keys, problem = keys.length === 0 ? 'paste a public key' : undefined } = readSshKeys(text)
    if (problem !== undefined) context.addIssue({ code: 'custom', message: problem, continue: false })
  })

/** Public keys in a request. They come out as lines of `authorized_keys`. */
export const SshKeys = z
  .array(SshKeyText)
  .overwrite(texts => [...new Set(texts.flatMap(text => readSshKeys(text).keys))])
  .max(LIMITS.sshKeys)
  .meta({ description: 'lines of authorized_keys, with or without options, or keys in the format of RFC 4716' })

/** Not validated again: earlier versions accepted keys that are refused now. */
export const StoredSshKeys = z.strictObject({
  sshKeys: z.array(z.string()),
  sshKeysWithOptions: z.array(z.string()).optional(),
})

/**
 * A password is never printed, and may contain anything but line breaks, which would end it in the guest's own files.
 */
const GuestPassword = z
  .string()
  .min(1)
  .max(LIMITS.password)
  .regex(/^[^\r\n\0]*$/, 'use one line')

export const AddressWithPrefix = z
  .string()
  .overwrite(withPrefixLength)
  .pipe(z.union([z.cidrv4(), z.cidrv6()], 'write an address with its prefix length, such as 192.0.2.10/24'))

/** Fixed addresses of a network adapter. */
export const GuestNetwork = z.strictObject({
  addresses: open(z.array(AddressWithPrefix).min(1).max(LIMITS.addresses)),
  gateways: open(
    z
      .array(z.union([z.ipv4(), z.ipv6()], 'write an IP address'))
      .max(2)
      .default([]),
  ).meta({ description: 'one for each IP version' }),
  nameServers: open(z.array(NameServer).max(LIMITS.nameServers).default([])),
})

const Form = z.strictObject({
  user: GuestUser,
  sshKeys: z.array(z.string()),
  hostName: z.string().max(253).regex(HOST_NAME, 'use letters, digits, "-" and dots between names'),
  network: GuestNetwork.nullable().meta({ description: 'of the first adapter; null for DHCP' }),
  otherNetworks: z
    .array(GuestNetwork.nullable())
    .max(LIMITS.otherNetworks)
    .optional()
    .meta({ description: 'of the second adapter and those after it, in their order; DHCP for null and the rest' }),
  packages: z.array(z.string().max(128).regex(PACKAGE, 'use names of packages')).max(LIMITS.packages),
  guestAgent: z.boolean().meta({ description: 'install and start the QEMU guest agent' }),
  rawUserData: z.boolean().optional().meta({
    description:
      'pass the user data to the guest unchanged, without the user, keys and packages; Talos and Ignition configs always are',
  }),
})

const IGNORED = { description: 'ignored, so that settings that were read can be sent back', readOnly: true }

/** Settings that users choose for cloud-init. */
export const CloudInitInput = z.strictObject({
  user: open(GuestUser).default('admin'),
  password: open(GuestPassword)
    .nullable()
    .optional()
    .meta({ description: 'stored as a hash at once; null removes it, and when absent the current one stays' }),
  sshKeys: open(SshKeys).default([]),
  hostName: open(Form.shape.hostName.optional()).meta({ description: "made from the VM's name when absent" }),
  network: open(Form.shape.network.default(null)),
  otherNetworks: open(Form.shape.otherNetworks).meta({
    description: 'the same for the second adapter and those after it; when absent the current ones stay',
  }),
  packages: open(Form.shape.packages.default([])),
  guestAgent: open(Form.shape.guestAgent.default(true)),
  userData: open(z.string().max(LIMITS.userData, { error: 'use 64 KiB or less', abort: true }).optional()).meta({
    description:
      'cloud-config, a script, a Jinja template, MIME multipart, or a Talos or Ignition config; when absent the current one stays',
  }),
  rawUserData: open(Form.shape.rawUserData),
  userDataFormat: readOnly(z.string().optional()).meta(IGNORED),
  hasPassword: readOnly(z.boolean().optional()).meta(IGNORED),
  hasUserData: readOnly(z.boolean().optional()).meta(IGNORED),
  changedAt: readOnly(Timestamp).optional().meta(IGNORED),
})
export type CloudInitInput = z.infer<typeof CloudInitInput>

/** Who may log in to a clone. Absent fields are as in the original. */
export const GuestAccess = z.strictObject({
  user: open(GuestUser).optional(),
  password: open(GuestPassword).nullable().optional().meta({ description: 'null for none' }),
  sshKeys: open(SshKeys).optional(),
})
export type GuestAccess = z.infer<typeof GuestAccess>

/** The stored form. It never leaves the service as it is: see `CloudInit`. */
export const StoredCloudInit = Form.extend({
  ...StoredSshKeys.shape,
  /** For the guest's /etc/shadow. */
  passwordHash: z.string().nullable(),
  userData: z.string(),
  changedAt: Timestamp,
  /** The guest may have run: it keeps its SSH host keys when this is applied. */
  keepHostKeys: z.boolean(),
  /** When its adapters or their networks changed without an edit of these settings. */
  readdressedAt: Timestamp.optional(),
  /** When a user last asked for all settings to be applied again. Requires level 5. */
  repeatedAt: Timestamp.optional(),
  /** The VM whose guest this one continues, as its restored copy. Requires level 5. */
  instanceOf: Id.optional(),
})
export type StoredCloudInit = z.infer<typeof StoredCloudInit>

/** The part that everyone who may see the VM can see: custom YAML may contain secrets, and has a route of its own. */
export const CloudInit = Form.extend({
  hasPassword: z.boolean(),
  hasUserData: z.boolean(),
  userDataFormat: z
    .enum(RAW_FORMATS)
    .optional()
    .meta({ description: 'present if the guest gets the user data unchanged' }),
  changedAt: Timestamp.meta({ description: 'the guest applies a change when it is next started after this time' }),
})
export type CloudInit = z.infer<typeof CloudInit>

/** Custom cloud-config or script of a VM; empty when there is none. */
export const UserData = z.strictObject({ userData: z.string() })
