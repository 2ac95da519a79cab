import { createHmac } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { randomSecret } from '../../core/lib/secrets.ts'
import { admit, endSessionsOf } from '../admission.ts'
import { checkCa } from '../check-ca.ts'
import { hasSecondFactor } from '../external.rules.ts'
import type { ProviderLogin } from '../sessions.ts'
import type { Throttle } from '../throttle.ts'
import type { UserStore } from '../user.store.ts'
import { methodsIn, userFrom } from './claims.rules.ts'
import type { LoginSecrets, ProviderClient } from './provider.client.ts'
import { rolesInDoubt } from './sso.rules.ts'
import type { SsoConfig, SsoSettings, SsoUpdate } from './sso.schema.ts'
import type { SsoStore } from './sso.store.ts'

/** Where the provider sends the browser back to, on the host that it came from. */
const RETURN_PATH = '/login'

/** The browser keeps one secret, from which the others are derived, so that the host need not remember anything. */
function secretsOf(cookie: string): LoginSecrets {
  const derive = (use: string) => createHmac('sha256', cookie).update(use).digest('base64url')
  return { state: derive('state'), nonce: derive('nonce'), verifier: derive('verifier') }
}

const viewOf = ({ clientSecret, ...config }: SsoConfig): SsoSettings => ({
  ...config,
  hasClientSecret: clientSecret !== null,
})

/** Logs users in through an OpenID Connect provider. */
export function createSsoService(store: SsoStore, users: UserStore, provider: ProviderClient, throttle: Throttle) {
  const requireOn = (): SsoConfig => {
    const config = store.current()
    if (config.enabled) return config
    throw new ApiError('illegal_state', 'Single sign-on is off. Log in with your password.')
  }

  return {
    /** Name of the provider, for the login page; null when single sign-on is off. */
    providerName: (): string | null => (store.current().enabled ? store.current().name : null),

    async settings(): Promise<{ settings: SsoSettings; revision: number }> {
      const { config, revision } = await store.get()
      return { settings: viewOf(config), revision }
    },

    /** Asks the provider before it turns single sign-on on, so that a wrong address is noticed at once. */
    async change({ clientSecret, ...update }: SsoUpdate, revision: number): Promise<SsoSettings> {
      const { config: current } = await store.get()
      // Another provider must not get the secret.
      const kept = current.issuer === update.issuer ? current.clientSecret : null
      const next: SsoConfig = { ...update, clientSecret: clientSecret === '' ? null : (clientSecret ?? kept) }
      checkCa(next.ca)
      if (next.enabled) {
        await provider.check(next)
        // First: a crash in between must not leave a session that the new settings do not allow.
        await endSessionsOf(users, next.issuer, rolesInDoubt(current, next))
      }
      await store.put(next, revision)
      return viewOf(next)
    },

    /** The login page of the provider, and the secret that the browser has to keep until it returns to `origin`. */
    async begin(origin: string): Promise<{ url: string; secret: string }> {
      const secret = randomSecret()
      return { url: await provider.loginUrl(requireOn(), `${origin}${RETURN_PATH}`, secretsOf(secret)), secret }
    },

    /** Returns the user whom the provider has identified. */
    async complete(
      { query, secret, origin }: { query: string; secret: string | undefined; origin: string },
      address: string,
    ): Promise<{ name: string; login: ProviderLogin }> {
      const config = requireOn()
      const returned = new URL(`${origin}${RETURN_PATH}`)
      returned.search = query
      const secrets = secretsOf(secret ?? '')
      if (secret === undefined || returned.searchParams.get('state') !== secrets.state) {
        throw new ApiError('forbidden', 'This login was started in another window, or too long ago. Log in again.')
      }
      let name = ''
      const login = { endsAt: null, hasSecondFactor: false, hasWeakSignature: false }
      await throttle.attempt(
        address,
        async () => {
          const identity = await provider.identify(config, returned, secrets)
          // The rules may have changed while the provider was asked.
          const rules = requireOn()
          if (rules.issuer !== config.issuer || rules.clientId !== config.clientId)
            throw new ApiError('forbidden', 'The provider was changed during this login. Log in again.')
          const admission = {
            source: 'single-sign-on',
            rules,
            settings: 'Settings → Single sign-on',
          } as const
          name = await admit(users, userFrom(identity, rules), admission)
          login.hasSecondFactor = hasSecondFactor(methodsIn(identity))
          return true
        },
        true,
      )
      return { name, login }
    },
  }
}

export type SsoService = ReturnType<typeof createSsoService>
