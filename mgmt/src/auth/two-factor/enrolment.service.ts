import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { newId } from '../../core/lib/id.ts'
import { expiringMap } from '../expiring-map.ts'
import type { Logins } from '../logins.ts'
import type { SettingsStore } from '../settings.store.ts'
import { newRecoveryCodes, newTotp, plainCode, recoveryHashOf, stepOfCode } from './codes.ts'
import { type Factors, type FactorsStore, hasFactor } from './factors.store.ts'
import type { PasskeyConfirmation, SecondFactor, TwoFactorSettings, TwoFactorStatus } from './two-factor.schema.ts'
import { creationOptions, siteOf, verifyCreation } from './webauthn.ts'

/** Enough to install an app. */
const ENROLMENT_MS = 30 * 60_000
const MAX_PASSKEYS = 50

interface Parts {
  factors: FactorsStore
  policy: SettingsStore<TwoFactorSettings>
  logins: Pick<Logins, 'entersPassword'>
  isRequired(name: string): boolean
  hostName(): string
}

const expired = () => new ApiError('illegal_state', 'This setup has expired. Start it again.')
const named = (name: string) => ({ id: newId(), name, createdAt: new Date().toISOString() })

const listed = ({ totp, passkeys }: Factors): SecondFactor[] => [
  ...(totp ? [{ id: totp.id, type: 'totp' as const, name: totp.name, site: null, createdAt: totp.createdAt }] : []),
  ...passkeys.map(({ id, name, site, createdAt }) => ({ id, type: 'passkey' as const, name, site, createdAt })),
]

/** Lets users manage their own second factors, and administrators require them. */
export function createEnrolmentService({ factors, policy, logins, isRequired, hostName }: Parts) {
  /** By session: another one of the same user could guess the code that confirms the secret. */
  const newSecrets = expiringMap<string>(ENROLMENT_MS)
  const newPasskeys = expiringMap<{ challenge: string; origin: string; site: string }>(ENROLMENT_MS)

  /** The first factor comes with recovery codes, and ends the sessions that began with the password alone. */
  const add = async (user: string, edit: (current: Factors) => Partial<Factors>): Promise<string[]> => {
    let codes: string[] = []
    await factors.change(user, current => {
      codes = hasFactor(current) ? [] : newRecoveryCodes()
      return {
        ...edit(current),
        ...(codes.length > 0 && { enrolment: newId(), recoveryHashes: codes.map(recoveryHashOf) }),
      }
    })
    return codes
  }

  return {
    async settings() {
      const { config, revision } = await policy.get()
      return { settings: config, revision }
    },

    async change(settings: TwoFactorSettings, revision: number): Promise<TwoFactorSettings> {
      await policy.put(settings, revision)
      return settings
    },

    async status(user: string): Promise<TwoFactorStatus> {
      const current = await factors.read(user)
      return {
        available: logins.entersPassword(user),
        required: isRequired(user),
        factors: listed(current),
        recoveryCodesLeft: current.recoveryHashes.length,
      }
    },

    beginTotp(user: string, sessionId: string): { secret: string; uri: string } {
      const totp = newTotp(`${user}@${hostName()}`)
      newSecrets.set(sessionId, totp.secret, user)
      return totp
    },

    /** Replaces the current authenticator app. Returns new recovery codes, if any. */
    async confirmTotp(user: string, sessionId: string, code: string): Promise<string[]> {
      const secret = newSecrets.get(sessionId)
      if (secret === undefined) throw expired()
      const lastStep = stepOfCode(secret, plainCode(code))
      if (lastStep === undefined)
        throw invalidField('code', 'The code is wrong. Check the clocks of your device and of this host.')
      const codes = await add(user, () => ({ totp: { ...named('Authenticator app'), secret, lastStep } }))
      newSecrets.take(sessionId)
      return codes
    },

    async beginPasskey(user: string, origin: string) {
      const site = siteOf(origin)
      if (site === undefined)
        throw new ApiError(
          'illegal_state',
          'Browsers do not offer passkeys for IP addresses. Open this host by its DNS name.',
        )
      const { passkeys } = await factors.read(user)
      if (passkeys.length >= MAX_PASSKEYS)
        throw new ApiError('illegal_state', `The limit of ${MAX_PASSKEYS} passkeys has been reached. Remove one first.`)
      const options = await creationOptions(
        site,
        user,
        passkeys.filter(each => each.site === site),
      )
      newPasskeys.set(user, { challenge: options.challenge, origin, site }, user)
      return { ...options }
    },

    /** Returns new recovery codes, if any. */
    async confirmPasskey(user: string, { name, passkey }: PasskeyConfirmation): Promise<string[]> {
      const expected = newPasskeys.take(user)
      if (expected === undefined) throw expired()
      const credential = await verifyCreation(passkey, expected)
      return await add(user, ({ passkeys }) => ({ passkeys: [...passkeys, { ...named(name), ...credential }] }))
    },

    remove: (user: string, id: string): Promise<void> =>
      factors.change(user, current => {
        if (!listed(current).some(each => each.id === id))
          throw new ApiError('not_found', 'You have no such second factor. It may have been removed already.')
        const totp = current.totp?.id === id ? null : current.totp
        const next = { ...current, totp, passkeys: current.passkeys.filter(each => each.id !== id) }
        if (hasFactor(next)) return next
        if (isRequired(user))
          throw new ApiError(
            'illegal_state',
            'Two-factor authentication is required. Add another factor before you remove this one.',
          )
        return { ...next, recoveryHashes: [] }
      }),

    async replaceRecoveryCodes(user: string): Promise<string[]> {
      const codes = newRecoveryCodes()
      await factors.change(user, current => {
        if (!hasFactor(current)) throw new ApiError('illegal_state', 'Add an authenticator app or a passkey first.')
        return { recoveryHashes: codes.map(recoveryHashOf) }
      })
      return codes
    },
  }
}

export type EnrolmentService = ReturnType<typeof createEnrolmentService>
