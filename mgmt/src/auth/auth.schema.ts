import { z } from 'zod'
import { ConfirmWithin, Id, ListQuery, listOf, Timestamp } from '../core/api/common.schema.ts'
import { HOST_NAME, MAX_NAME_LENGTH } from '../core/api/name.rules.ts'
import { PERMISSIONS, ROLES } from '../core/api/permissions.ts'
import { SshKeys } from '../model/guest/cloud-init.schema.ts'
import { PasskeyAssertion } from './two-factor/passkey.schema.ts'
import { ADMINISTRATOR, plainName } from './user.rules.ts'

export const Role = z.enum(ROLES)

/** 12 characters or more; length beats composition rules (NIST SP 800-63B). */
export const Password = z.string().min(12, 'use 12 characters or more').max(256)

/** A password to verify. Longer, because each character may decompose into several. */
export const TypedPassword = z.string().max(1024)

/** RFC 1123 label or dotted name, as `hostname(7)` allows. */
export const HostName = z.string().min(1).max(MAX_NAME_LENGTH).regex(HOST_NAME.pattern, HOST_NAME.advice)

export const SetupStatus = z.strictObject({
  required: z.boolean(),
  hostName: z.string(),
  version: z.string(),
  singleSignOn: z.string().nullable().meta({ description: 'Name of the single sign-on provider' }),
  saml: z.string().nullable().meta({ description: 'Name of the SAML provider' }),
})
export type SetupStatus = z.infer<typeof SetupStatus>

export const SetupRequest = z.strictObject({ setupCode: z.string().max(64), password: Password, hostName: HostName })
export type SetupRequest = z.infer<typeof SetupRequest>

/** Optional for clients that were written when there was only one user. */
export const LoginRequest = z.strictObject({
  username: z.string().max(256).default(ADMINISTRATOR),
  password: TypedPassword,
  code: z.string().max(64).optional().meta({ description: 'From an authenticator app, or a recovery code' }),
  passkey: PasskeyAssertion.optional(),
  newPassword: Password.optional().meta({ description: 'After an error with `details.newPasswordRequired`' }),
})
export type LoginRequest = z.infer<typeof LoginRequest>

/** Who is logged in. `csrfToken` goes into the `X-CSRF-Token` header of every change made with the cookie. */
export const Session = z.strictObject({
  username: z.string(),
  role: Role,
  permissions: z.array(z.enum(PERMISSIONS)).meta({ description: 'What the user may do in the whole installation' }),
  scopedPermissions: z
    .array(z.enum(PERMISSIONS))
    .meta({ description: 'What the user may do only in some projects, folders or VMs' }),
  csrfToken: z.string(),
  hasPassword: z.boolean().meta({ description: 'False for users authenticated by an external provider' }),
  needsPasswordForTokens: z.boolean().optional().meta({ description: 'Creating an API token needs `password`' }),
  mustEnrol: z.boolean().meta({ description: 'The session can only be used to set up a second factor' }),
  expiresAt: Timestamp,
  hostName: z.string(),
  version: z.string(),
})
export type Session = z.infer<typeof Session>

export const ActiveSession = z.strictObject({
  id: z.string(),
  hostId: Id,
  username: z.string(),
  address: z.string().nullable().meta({ description: 'From which the user logged in' }),
  userAgent: z.string().nullable(),
  createdAt: Timestamp,
  lastSeenAt: Timestamp,
  current: z.boolean().meta({ description: 'The session of this request' }),
})
export type ActiveSession = z.infer<typeof ActiveSession>
export const ActiveSessionList = listOf(ActiveSession)
export const SessionParams = z.strictObject({ id: Id, sessionId: z.string().max(64) })

export const ChangePasswordRequest = z.strictObject({
  currentPassword: TypedPassword,
  newPassword: Password,
  revokeTokens: z.boolean().optional().meta({ description: 'Also revoke your personal API tokens' }),
})
export type ChangePasswordRequest = z.infer<typeof ChangePasswordRequest>

/** Public SSH keys that are added to new guests. */
export const AccountSshKeys = z.strictObject({ sshKeys: z.array(z.string()) })
export const AccountSshKeysUpdate = z.strictObject({ sshKeys: SshKeys })

export const ApiToken = z.strictObject({
  id: Id,
  name: z.string(),
  role: Role,
  owner: z.string().meta({ description: 'The user whose permissions it never exceeds' }),
  personal: z.boolean().optional().meta({ description: 'It has the permissions of its owner' }),
  createdAt: Timestamp,
  expiresAt: Timestamp.nullable(),
  lastUsedAt: Timestamp.nullable(),
})
export type ApiToken = z.infer<typeof ApiToken>

const CurrentPassword = TypedPassword.optional().meta({
  description: 'Your password, if the security settings require it; not for requests with a token',
})

export const ApiTokenCreate = z.strictObject({
  name: z.string().min(1).max(63),
  role: Role,
  owner: z.string().max(64).overwrite(plainName).optional().meta({
    description:
      'The user whose permissions it never exceeds; by default the caller, or the owner of the calling token',
  }),
  expiresInDays: z.number().int().min(1).max(3650).nullable().default(null),
  password: CurrentPassword,
})

export const PersonalTokenCreate = z.strictObject({
  name: ApiTokenCreate.shape.name,
  expiresInDays: z.number().int().min(1).max(365).default(90),
  password: CurrentPassword,
})

/** The only response that contains the secret: only its hash is stored. Sent as `Authorization: Bearer <secret>`. */
export const ApiTokenCreated = z.strictObject({ token: ApiToken, secret: z.string() })
export const ApiTokenList = listOf(ApiToken)

export const AuditRecord = z.strictObject({
  id: z.number().int(),
  at: Timestamp,
  who: z.string(),
  from: z.string(),
  action: z.string(),
  target: z.string(),
  outcome: z.enum(['ok', 'refused', 'failed']),
  status: z.number().int(),
  requestId: z.string(),
  hostId: Id.optional().meta({ description: 'host that carried out or refused the action' }),
})
export type AuditRecord = z.infer<typeof AuditRecord>

export const Certificate = z.strictObject({
  subject: z.string().meta({ description: 'Empty for a certificate that has names only' }),
  issuer: z.string(),
  validFrom: Timestamp,
  validTo: Timestamp,
  fingerprint256: z.string(),
  selfSigned: z.boolean(),
  subjectAltNames: z.array(z.string()),
})
export type Certificate = z.infer<typeof Certificate>

/** In PEM: the certificate and its issuers in any order, and the private key without a passphrase. */
export const CertificateUpload = z.strictObject({
  certificate: z.string().max(65_536),
  key: z.string().max(16_384),
  confirmWithinSeconds: ConfirmWithin,
})
export type CertificateUpload = z.infer<typeof CertificateUpload>

export const CertificateRenewal = CertificateUpload.pick({ confirmWithinSeconds: true })

export const AuditQuery = ListQuery
export const AuditList = listOf(AuditRecord)
