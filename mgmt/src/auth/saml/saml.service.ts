import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { subnetOf } from '../../core/lib/ip.ts'
import { hexHashOf, randomSecret } from '../../core/lib/secrets.ts'
import type { Store } from '../../core/store/store.ts'
import { admit, endSessionsOf } from '../admission.ts'
import { checkCa } from '../check-ca.ts'
import { expiringMap } from '../expiring-map.ts'
import { hasSecondFactor, rolesAtRisk } from '../external.rules.ts'
import type { ProviderLogin } from '../sessions.ts'
import { type SettingsStore, settingsStore } from '../settings.store.ts'
import { createThrottle } from '../throttle.ts'
import type { UserStore } from '../user.store.ts'
import { type Provider, providerIn } from './metadata.ts'
import { type Exchange, loginUrlOf, type VerifiedResponse } from './protocol.ts'
import { samlResponseParser } from './response.parser.ts'
import { NO_SAML, SamlSettings, type SamlStatus, type SamlUpdate } from './saml.schema.ts'

/** The browser only has to load the login page in between. */
const COMPLETE_MS = 120_000
/** Longer than providers let an assertion be valid. */
const REPLAY_MS = 24 * 3_600_000
const REFRESH_MS = 3_600_000
/** Anyone can send a wrong signature, and so ask for a refresh. */
const REFRESH_PAUSE_MS = 60_000

/** `downloaded` is the metadata from `metadataUrl`. */
const Stored = SamlSettings.extend({ downloaded: z.string().optional() })
type Stored = z.infer<typeof Stored>

const samlRecord = defineRecord({
  key: 'settings/saml',
  schema: Stored.extend({ format: z.literal(1) }),
  scope: 'installation',
})
export const samlStore = (store: Store) => settingsStore<Stored>(store, samlRecord, NO_SAML)

interface SamlPorts {
  /** Throws a readable message. */
  downloadMetadata(url: string, ca: string | undefined): Promise<string>
  refusesWeakSignatures(): boolean
}

const viewOf = ({ downloaded: _, ...settings }: Stored): SamlSettings => settings
const metadataOf = ({ downloaded, metadata }: Stored): string => downloaded ?? metadata
const unusable = (error: unknown) =>
  `The metadata cannot be used: ${(error instanceof Error ? error.message : String(error)).replace(/\.$/, '')}.`

/** What is stored besides the settings of a provider that is turned on. Throws `invalid_request`. */
async function checked(
  { metadata, metadataUrl, metadataCa }: SamlUpdate,
  downloadMetadata: SamlPorts['downloadMetadata'],
) {
  try {
    if (metadataUrl === undefined) return { issuer: (await providerIn(metadata)).issuer }
    const downloaded = await downloadMetadata(metadataUrl, metadataCa)
    return { issuer: (await providerIn(downloaded)).issuer, downloaded }
  } catch (error) {
    throw invalidField(metadataUrl === undefined ? 'metadata' : 'metadataUrl', unusable(error))
  }
}

/**
 * Logs users in through a SAML provider. The id of the request derives from a secret in the browser, so a response is
 * useless in any other, and the host remembers nothing until it arrives.
 */
export function createSamlService(
  store: SettingsStore<Stored>,
  users: UserStore,
  { workers, parsers }: Pick<Core, 'workers' | 'parsers'>,
  { downloadMetadata, refusesWeakSignatures }: SamlPorts,
) {
  const throttle = createThrottle()
  const verified = expiringMap<VerifiedResponse>(COMPLETE_MS)
  /** Apart from the others, so that invalid responses cannot displace them. */
  const refusals = expiringMap<string>(COMPLETE_MS)
  const used = expiringMap<true>(REPLAY_MS, { perOwner: 1_000 })

  let lastRefresh: SamlStatus['lastRefresh'] = null
  let parsed: { metadata: string; provider: Provider } | undefined

  const providerOf = async (metadata: string): Promise<Provider> => {
    if (parsed?.metadata !== metadata) parsed = { metadata, provider: await providerIn(metadata) }
    return parsed.provider
  }

  /** The stored metadata stays in use until better has arrived. */
  async function refresh(): Promise<void> {
    const { config, revision } = await store.get()
    if (config.metadataUrl === undefined) return
    const downloaded = await downloadMetadata(config.metadataUrl, config.metadataCa)
    const next = await providerIn(downloaded)
    if (next.issuer !== config.issuer)
      throw new Error(`it now describes the provider ${next.issuer}. If that is intended, save the SAML settings again`)
    if (!isDeepStrictEqual(next, await providerOf(metadataOf(config))))
      await store.put({ ...config, downloaded }, revision)
  }
  const refresher = workers.add('saml-metadata', {
    title: 'Loading the metadata of the SAML provider',
    everyMs: REFRESH_MS,
    pauseMs: REFRESH_PAUSE_MS,
    when: () => store.current().enabled && store.current().metadataUrl !== undefined,
    async run() {
      const error = await refresh().then(() => null, unusable)
      lastRefresh = { at: new Date().toISOString(), error }
      if (error !== null) throw new Error(error)
    },
  })
  // New settings may end the failure, and its alert.
  store.onChange(() => lastRefresh?.error && refresher.wake())

  const requireOn = (): SamlSettings => {
    const config = store.current()
    if (config.enabled) return { ...viewOf(config), metadata: metadataOf(config) }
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
      return { settings: viewOf(config), revision }
    },

    async status(): Promise<SamlStatus> {
      const config = store.current()
      if (!config.enabled) return { certificates: [], lastRefresh: null }
      const { certificates } = await providerOf(metadataOf(config))
      return { certificates, lastRefresh: config.metadataUrl === undefined ? null : lastRefresh }
    },

    async change({ metadataUrl, metadataCa, ...rest }: SamlUpdate, revision: number): Promise<SamlSettings> {
      const update = { ...rest, ...(metadataUrl && { metadataUrl }), ...(metadataUrl && metadataCa && { metadataCa }) }
      checkCa(update.metadataCa ?? null, 'metadataCa')
      const { config: current } = await store.get()
      const next: Stored = { ...update, ...(update.enabled ? await checked(update, downloadMetadata) : { issuer: '' }) }
      // First: a crash in between must not leave a session that the new settings do not allow.
      await endSessionsOf(users, next.issuer, rolesAtRisk(current, next, ['issuer', 'entityId', 'groupsAttribute']))
      await store.put(next, revision)
      lastRefresh = { at: new Date().toISOString(), error: null }
      return viewOf(next)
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
        const exchange = exchangeOf(secret, origin)
        const user = await parsers.run(samlResponseParser, { response, exchange }, { caller: subnetOf(address) })
        if (user.hasWeakSignature && refusesWeakSignatures())
          throw new ApiError(
            'forbidden',
            'The response of the provider is signed with SHA-1 or a short key, which Settings → Security does not allow. Have the provider sign with SHA-256 and a key of at least 2048 bits.',
          )
        if (used.get(id)) return false
        used.set(id, true, user.subject)
        verified.set(id, user, user.subject)
        return true
      }
      await throttle.attempt(address, verify, true).catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error
        // The provider may have changed its key since the last refresh.
        if (/invalid signature/i.test(error.message)) refresher.wake()
        // A copy, because a part of a string can keep the whole response in memory.
        refusals.set(id, Buffer.from(error.message).toString(), subnetOf(address))
      })
    },

    /** Returns the user whom the provider has identified. */
    async complete(secret: string): Promise<{ name: string; login: ProviderLogin }> {
      const [rules, id] = [requireOn(), requestIdOf(secret)]
      const user = verified.take(id)
      if (user?.issuer !== rules.issuer)
        throw new ApiError(
          'forbidden',
          refusals.take(id) ?? 'This login was not started on this page, or too long ago. Log in again.',
        )
      const { sessionEndsAt: endsAt, methods, hasWeakSignature } = user
      if (endsAt !== null && endsAt <= Date.now())
        throw new ApiError(
          'forbidden',
          'Your session at the provider has ended. Log in there again, or check the clocks of this host and of the provider.',
        )
      const name = await admit(users, user, { source: 'saml', rules, settings: 'Settings → SAML' })
      return { name, login: { endsAt, hasSecondFactor: hasSecondFactor(methods), hasWeakSignature } }
    },
  }
}

export type SamlService = ReturnType<typeof createSamlService>
