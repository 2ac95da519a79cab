import {
  authorizationCodeGrant,
  buildAuthorizationUrl,
  type ClientAuth,
  ClientSecretPost,
  type Configuration,
  calculatePKCECodeChallenge,
  customFetch,
  discovery,
  enableNonRepudiationChecks,
  fetchUserInfo,
  None,
} from 'openid-client'
import { ApiError } from '../../core/api/errors.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'
import type { Identity } from './claims.rules.ts'
import type { LoginSecrets, Provider, ProviderClient } from './provider.client.ts'
import {
  announcedIssuer,
  explainIssuer,
  explainLogin,
  isClientRefused,
  isOtherSubject,
  isRefusal,
} from './provider.errors.ts'
import { createFetch } from './provider.fetch.ts'
import { type SecretMethod, secretMethods, whyUnusable } from './provider.metadata.rules.ts'

/** How long the addresses and keys of a provider are used before they are read again. */
const KEEP_MS = 600_000

/** The library also escapes `-`, `_`, `.` and `~`, which providers that do not decode the header then reject. */
const secretInHeader =
  (secret: string): ClientAuth =>
  (_server, { client_id }, _body, headers) =>
    headers.set('authorization', `Basic ${btoa(`${encodeURIComponent(client_id)}:${encodeURIComponent(secret)}`)}`)

function authentication(secret: string | null, method: SecretMethod): ClientAuth {
  if (secret === null) return None()
  return method === 'client_secret_post' ? ClientSecretPost(secret) : secretInHeader(secret)
}

/** Reads the discovery document. Each method of sending the secret has a configuration of its own. */
async function discover(
  { issuer, clientId, clientSecret, ca }: Provider,
  method: SecretMethod,
  proxies: ProxyPort,
): Promise<Configuration> {
  const at = async (url: string) =>
    await discovery(new URL(url), clientId, undefined, authentication(clientSecret, method), {
      [customFetch]: createFetch(ca, proxies),
      execute: [enableNonRepudiationChecks],
    })
  const configuration = await at(issuer)
    .catch(async error => {
      // For some providers, such as authentik, a slash at the end is part of the name.
      if (announcedIssuer(error) !== `${issuer}/`) throw error
      return await at(`${issuer}/`)
    })
    .catch(error => Promise.reject(explainIssuer(error, issuer)))
  const problem = whyUnusable(configuration.serverMetadata(), { hasSecret: clientSecret !== null })
  if (problem !== undefined) throw new ApiError('verification_failed', problem)
  return configuration
}

/** Some providers tell names and groups only at their UserInfo endpoint. */
async function userInfoOf(
  configuration: Configuration,
  token: string,
  subject: string,
): Promise<Omit<Identity, 'idToken'>> {
  if (configuration.serverMetadata().userinfo_endpoint === undefined) return { userInfo: {} }
  try {
    return { userInfo: await fetchUserInfo(configuration, token, subject) }
  } catch (error) {
    if (isOtherSubject(error)) throw error
    return { userInfo: {}, userInfoFailure: { isRefusal: isRefusal(error), error: explainLogin(error) } }
  }
}

/** Uses the provider over HTTPS, with `openid-client`. */
export function createOpenIdClient(proxies: ProxyPort, now: () => number = () => performance.now()): ProviderClient {
  let known: { key: string; until: number; configurations: Map<SecretMethod, Promise<Configuration>> } | undefined
  /** The method that a provider has accepted last. */
  let accepted: { key: string; method: SecretMethod } | undefined
  const keyOf = ({ issuer, clientId, clientSecret, ca }: Provider) =>
    JSON.stringify([issuer, clientId, clientSecret, ca])

  const configurationOf = async (provider: Provider, method: SecretMethod = 'client_secret_post') => {
    const key = keyOf(provider)
    if (known?.key !== key || known.until < now()) known = { key, until: now() + KEEP_MS, configurations: new Map() }
    const { configurations } = known
    const configuration = configurations.get(method) ?? discover(provider, method, proxies)
    configurations.set(method, configuration)
    try {
      return await configuration
    } catch (error) {
      configurations.delete(method)
      throw error
    }
  }

  /** A provider checks the client before the code, so the code is still valid after it has refused the client. */
  const redeem = async (provider: Provider, returned: URL, { state, nonce, verifier }: LoginSecrets) => {
    const key = keyOf(provider)
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true }
    const announced = secretMethods((await configurationOf(provider)).serverMetadata())
    const methods = new Set(accepted?.key === key ? [accepted.method, ...announced] : announced)
    let refusal: unknown
    for (const method of methods) {
      const configuration = await configurationOf(provider, method)
      try {
        const tokens = await authorizationCodeGrant(configuration, returned, checks)
        accepted = { key, method }
        return { configuration, tokens }
      } catch (error) {
        if (provider.clientSecret === null || !isClientRefused(error)) {
          // If the first attempt consumed the code after all, the next login starts with this method.
          if (refusal !== undefined) accepted = { key, method }
          throw error
        }
        refusal ??= error
      }
    }
    throw refusal
  }

  return {
    async check(provider) {
      known = undefined
      accepted = undefined
      await configurationOf(provider)
    },

    async loginUrl(provider, redirectUri, { state, nonce, verifier }) {
      return buildAuthorizationUrl(await configurationOf(provider), {
        redirect_uri: redirectUri,
        scope: provider.scope,
        state,
        nonce,
        code_challenge: await calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      }).href
    },

    async identify(provider, returned, secrets) {
      try {
        const { configuration, tokens } = await redeem(provider, returned, secrets)
        const idToken = tokens.claims()
        if (idToken === undefined) throw new Error('it contains no ID token')
        // Otherwise all users without a subject would share one account.
        if (typeof idToken.sub !== 'string' || idToken.sub.trim() === '') throw new Error('the ID token has no subject')
        return { idToken, ...(await userInfoOf(configuration, tokens.access_token, idToken.sub)) }
      } catch (error) {
        throw explainLogin(error)
      }
    },
  }
}
