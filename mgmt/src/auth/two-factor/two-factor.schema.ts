import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { Session, TypedPassword } from '../auth.schema.ts'
import { PasskeyAttestation } from './passkey.schema.ts'

export const TwoFactorSettings = z.strictObject({
  requiredFor: z
    .enum(['none', 'administrators', 'everyone'])
    .meta({ description: 'Applies to local and LDAP users; not to API tokens or single sign-on' }),
})
export type TwoFactorSettings = z.infer<typeof TwoFactorSettings>

export const SecondFactor = z.strictObject({
  id: z.uuid(),
  type: z.enum(['totp', 'passkey']),
  name: z.string(),
  site: z.string().nullable().meta({ description: 'DNS name at which a passkey works' }),
  createdAt: Timestamp,
})
export type SecondFactor = z.infer<typeof SecondFactor>

export const TwoFactorStatus = z.strictObject({
  available: z.boolean().meta({ description: 'False for users of single sign-on' }),
  required: z.boolean(),
  factors: z.array(SecondFactor),
  recoveryCodesLeft: z.number().int(),
})
export type TwoFactorStatus = z.infer<typeof TwoFactorStatus>

export const PasswordConfirmation = z.strictObject({ password: TypedPassword })
export const FactorRemoval = PasswordConfirmation.extend({ factor: z.uuid() })

export const TotpEnrolment = z.strictObject({
  secret: z.string().meta({ description: 'In base32' }),
  uri: z.string().meta({ description: 'For a QR code' }),
})
export const TotpConfirmation = z.strictObject({ code: z.string().max(64) })

export const PasskeyEnrolment = z.strictObject({
  options: z
    .record(z.string(), z.unknown())
    .meta({ description: 'PublicKeyCredentialCreationOptionsJSON of WebAuthn' }),
})
export const PasskeyConfirmation = z.strictObject({
  name: z.string().trim().min(1).max(63),
  passkey: PasskeyAttestation,
})
export type PasskeyConfirmation = z.infer<typeof PasskeyConfirmation>

export const RecoveryCodes = z.strictObject({
  recoveryCodes: z.array(z.string()).meta({ description: 'Shown only once' }),
})

export const FactorAdded = z.strictObject({
  session: Session,
  recoveryCodes: z.array(z.string()).meta({ description: 'Only with the first factor, and shown only once' }),
})
