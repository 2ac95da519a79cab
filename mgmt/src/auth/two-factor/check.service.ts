import { ApiError } from '../../core/api/errors.ts'
import type { LoginRequest } from '../auth.schema.ts'
import { expiringMap } from '../expiring-map.ts'
import type { Logins } from '../logins.ts'
import type { SettingsStore } from '../settings.store.ts'
import { createThrottle } from '../throttle.ts'
import { isTotpCode, plainCode, recoveryHashOf, stepOfCode } from './codes.ts'
import { type Factors, type FactorsStore, hasFactor } from './factors.store.ts'
import type { PasskeyAssertion } from './passkey.schema.ts'
import type { TwoFactorSettings } from './two-factor.schema.ts'
import { requestOptions, siteOf, verifyAssertion } from './webauthn.ts'

const CHALLENGE_MS = 10 * 60_000

const wrongCode = () =>
  new ApiError(
    'unauthenticated',
    'The code is wrong or has been used. Try the next one, and check the clock of your device.',
  )
const wrongRecoveryCode = () =>
  new ApiError(
    'unauthenticated',
    'Enter the six digits from your authenticator app, or a recovery code that you have not used.',
  )
const wrongPasskey = () => new ApiError('unauthenticated', 'The passkey was not accepted. Go back, and log in again.')

/** Checks the second factor of a user whose password was right. */
export function createSecondFactorCheck(
  factors: FactorsStore,
  policy: Pick<SettingsStore<TwoFactorSettings>, 'current'>,
  logins: Pick<Logins, 'entersPassword'> & { isAdministrator(name: string): boolean },
) {
  /** Counts by user instead of by address: six digits could be guessed from many addresses. */
  const guesses = createThrottle()
  /** The user for whom each was issued. */
  const challenges = expiringMap<string>(CHALLENGE_MS)
  const spentWithoutQuorum = new Set<string>()

  /** Records that a proof was used. Without quorum only this host remembers it, so that administrators can still log in. */
  const spend = async (name: string, proof: string, edit: (current: Factors) => Partial<Factors>): Promise<void> => {
    const key = `${name} ${proof}`
    let isValid = false
    try {
      await factors.change(name, current => {
        isValid = false
        const change = edit(current)
        isValid = true
        return change
      })
    } catch (error) {
      if (!(isValid && error instanceof ApiError && error.code === 'unavailable')) throw error
      if (!spentWithoutQuorum.has(key)) return void spentWithoutQuorum.add(key)
    }
    if (spentWithoutQuorum.has(key)) throw wrongCode()
  }

  const useTotp = async (name: string, code: string) => {
    await spend(name, code, ({ totp }) => {
      const step = totp === null ? undefined : stepOfCode(totp.secret, code)
      if (totp === null || step === undefined || step <= totp.lastStep) throw wrongCode()
      return { totp: { ...totp, lastStep: step } }
    })
    return true
  }

  const useRecoveryCode = (name: string, hash: string) =>
    spend(name, hash, ({ recoveryHashes }) => {
      if (!recoveryHashes.includes(hash)) throw wrongRecoveryCode()
      return { recoveryHashes: recoveryHashes.filter(each => each !== hash) }
    })

  const usePasskey = async (name: string, usable: Factors['passkeys'], sent: PasskeyAssertion, origin: string) => {
    const passkey = usable.find(({ credentialId }) => credentialId === sent.id)
    const isChallenge = (challenge: string) => challenges.take(challenge) === name
    const counter = passkey && (await verifyAssertion(sent, passkey, { isChallenge, origin }))
    if (passkey === undefined || counter === undefined) throw wrongPasskey()
    // Synchronised passkeys do not count their signatures.
    if (counter === passkey.counter) return
    await spend(name, `${passkey.id} ${counter}`, ({ passkeys }) => ({
      passkeys: passkeys.map(each => (each.id === passkey.id ? { ...each, counter } : each)),
    }))
  }

  const isRequired = (name: string): boolean => {
    const { requiredFor } = policy.current()
    if (requiredFor === 'none' || !logins.entersPassword(name)) return false
    return requiredFor === 'everyone' || logins.isAdministrator(name)
  }

  return {
    isRequired,
    mustEnrol: (name: string): boolean => isRequired(name) && !factors.isEnrolled(name),
    reset: factors.reset,

    /** Throws `second_factor_required` with what the user can use, `unauthenticated`, `rate_limited`. */
    async require(name: string, proof: Pick<LoginRequest, 'code' | 'passkey'>, origin: string): Promise<void> {
      const current = await factors.read(name)
      if (!hasFactor(current)) return
      const usable = current.passkeys.filter(({ site }) => site === siteOf(origin))
      const code = plainCode(proof.code ?? '')
      if (proof.passkey !== undefined) return await usePasskey(name, usable, proof.passkey, origin)
      if (isTotpCode(code)) return void (await guesses.attempt(name, () => useTotp(name, code), true))
      if (code !== '') return await useRecoveryCode(name, recoveryHashOf(code))

      const passkey = usable[0] === undefined ? null : await requestOptions(usable[0].site, usable)
      if (passkey !== null) challenges.set(passkey.challenge, name, name)
      const passkeySites = [...new Set(current.passkeys.map(({ site }) => site))]
      throw new ApiError(
        'second_factor_required',
        'This user needs a second factor. Log in with a code, or use an API token.',
        {
          details: { totp: current.totp !== null, passkey, passkeySites },
        },
      )
    },
  }
}

export type SecondFactorCheck = ReturnType<typeof createSecondFactorCheck>
