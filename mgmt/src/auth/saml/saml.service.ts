import { X509Certificate } from 'node:crypto'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import type { Level } from '../../core/level/level.ts'
import { hexHashOf, randomSecret } from '../../core/lib/secrets.ts'
import type { Store } from '../../core/store/store.ts'
import { admit, endSessionsOf } from '../admission.ts'
import { expiringMap } from '../expiring-map.ts'
import { type ExternalUser, rolesAtRisk } from '../external.rules.ts'
import { type SettingsStore, settingsStore } from '../settings.store.ts'
import { createThrottle } from '../throttle.ts'
import type { UserStore } from '../user.store.ts'
import { type Exchange, loginUrlOf, userIn } from './protocol.ts'
import { readMetadata } from './saml.parse.ts'
import { NO_SAML, SamlSettings, type SamlUpdate } from './saml.schema.ts'

/** The browser only has to load the login page in between. */
const COMPLETE_MS = 120_000
/** Longer than providers let an assertion be valid. */
const REPLAY_MS = 24 * 3_600_000

const samlRecord = defineRecord({
  key: 'settings/saml',
  schema: SamlSettings.extend({ format: z.literal(1) }),
  scope: 'installation',
})
export const samlStore = (store: Store) => settingsStore(store, samlRecord, NO_SAML)

function isCertificate(base64: string): boolean {
  try {
    return new X509Certificate(Buffer.from(base64, 'base64')).publicKey.asymmetricKeyType === 'rsa'
  } catch {
    return false
  }
}

function issuerIn(metadata: string): string {
  try {
    const { issuer, certificates } = readMetadata(metadata)
    if (!certificates.every(isCertificate)) throw new Error('a signing certificate is damaged, or has no RSA key')
    return issuer
  } catch (error) {
    throw invalidField('metadata', `The metadata cannot be used: ${error instanceof Error ? error.message : error}.`)
  }
}

/**
 * Logs users in through a SAML provider. The id of the request derives from a secret in the browser, so a response is
 * useless in any other, and the host remembers nothing until it arrives.
 */
export function createSamlService(store: SettingsStore<SamlSettings>, users: UserStore, level: Level) {
  const throttle = createThrottle()
  const verified = expiringMap<ExternalUser>(COMPLETE_MS)
  /** Apart from the others, so that invalid responses cannot displace them. */
  const refusals = expiringMap<string>(COMPLETE_MS)
  const used = expiringMap<true>(REPLAY_MS)

  const requireOn = (): SamlSettings => {
    if (store.current().enabled) return store.current()
    throw new ApiError('illegal_state', 'SAML is off. Log in with your password.')
  }
  const requestIdOf = (secret: string) => `_${hexHashOf(secret)}`
  const exchangeOf = (secret: string, origin: string): Exchange => ({
    settings: requireOn(),
    requestId: requestIdOf(secret),
    acsUrl: `${origin}/api/v1/session/saml/acs`,
  })

  return {
    /** Name of the provider, for the login page; null when SAML is off. */
    providerName: (): string | null => (store.current().enabled ? store.current().name : null),

    async settings(): Promise<{ settings: SamlSettings; revision: number }> {
      const { config, revision } = await store.get()
      return { settings: config, revision }
    },

    async change(update: SamlUpdate, revision: number): Promise<SamlSettings> {
      level.require(2, 'SAML')
      const { config: current } = await store.get()
      const next = { ...update, issuer: update.enabled ? issuerIn(update.metadata) : '' }
      // First: a crash in between must not leave a session that the new settings do not allow.
      await endSessionsOf(users, next.issuer, rolesAtRisk(current, next, ['issuer', 'entityId', 'groupsAttribute']))
      await store.put(next, revision)
      return next
    },

    /** The login page of the provider, and the secret that the browser has to keep until it returns to `origin`. */
    async begin(origin: string): Promise<{ url: string; secret: string }> {
      const secret = randomSecret()
      return { url: await loginUrlOf(exchangeOf(secret, origin)), secret }
    },

    /** Keeps the outcome for `complete`: a posted form could not show an error on the login page. */
    async receive(
      response: string,
      secret: string,
      { origin, address }: { origin: string; address: string },
    ): Promise<void> {
      const id = requestIdOf(secret)
      const verify = async () => {
        const user = await userIn(response, exchangeOf(secret, origin))
        if (used.get(id)) return false
        used.set(id, true)
        verified.set(id, user)
        return true
      }
      await throttle.attempt(address, verify, true).catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error
        // A copy, because a part of a string can keep the whole response in memory.
        refusals.set(id, Buffer.from(error.message).toString())
      })
    },

    /** Returns the name of the user whom the provider has identified. */
    async complete(secret: string): Promise<string> {
      const [rules, id] = [requireOn(), requestIdOf(secret)]
      const user = verified.take(id)
      if (user?.issuer !== rules.issuer)
        throw new ApiError(
          'forbidden',
          refusals.take(id) ?? 'This login was not started on this page, or too long ago. Log in again.',
        )
      return await admit(users, user, { source: 'saml', rules, settings: 'Settings → SAML' })
    },
  }
}

export type SamlService = ReturnType<typeof createSamlService>
