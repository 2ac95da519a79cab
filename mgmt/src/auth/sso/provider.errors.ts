import {
  AuthorizationResponseError,
  ClientError,
  ResponseBodyError,
  WWWAuthenticateChallengeError,
} from 'openid-client'
import { z } from 'zod'
import { ApiError, type ErrorCode } from '../../core/api/errors.ts'
import { needsSigningKey, usesPublicKey } from './provider.metadata.rules.ts'

const SETTINGS = 'Settings → Single sign-on'

const WRONG_CLIENT = `The provider rejected the client ID or the client secret. An administrator must correct them in ${SETTINGS}.`

/** Hints for errors of the provider, by their code in OAuth 2.0. */
const BY_PROVIDER: Readonly<Record<string, string>> = {
  access_denied: 'The provider denied access.',
  invalid_client: WRONG_CLIENT,
  unauthorized_client:
    'The provider does not allow this client to log users in. Enable the authorization code flow for it at the ' +
    'provider.',
  invalid_grant: 'This login has expired: it took too long, or the page was reloaded. Log in again.',
  invalid_scope: `The provider does not recognise one of the scopes in ${SETTINGS}.`,
}

/** Hints by the code of the library. */
const BY_CHECK: Readonly<Record<string, string>> = {
  OAUTH_JWT_TIMESTAMP_CHECK_FAILED:
    'The clocks of this host and the provider differ. Check both; the host’s is under Hosts → Time.',
  OAUTH_JWT_CLAIM_COMPARISON_FAILED:
    'This login was not issued for this service: the issuer, client ID or login request does not match. Log in again, and check the client ID.',
  OAUTH_KEY_SELECTION_FAILED: 'The login is signed with a key that the provider does not publish. Try again later.',
  OAUTH_RESPONSE_IS_NOT_JSON: 'This address is not an OpenID Connect provider.',
  OAUTH_TIMEOUT: 'The provider did not respond in time. Try again.',
}

const failing = (status: number) => `The provider responded with HTTP status ${status}. Try again later.`

const problem = (code: ErrorCode, text: string, cause: unknown) => new ApiError(code, text, { cause })

/** The error that our own `fetch` has thrown, which the library wraps. */
function ownError(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error
  return error instanceof Error && error.cause !== undefined ? ownError(error.cause) : undefined
}

/** The HTTP response that the library did not expect. */
function responseOf(error: unknown): Response | undefined {
  if (error instanceof ResponseBodyError || error instanceof WWWAuthenticateChallengeError) return error.response
  return error instanceof ClientError && error.cause instanceof Response ? error.cause : undefined
}

/** Whether an endpoint has refused a request for good, rather than failed. */
export const isRefusal = (error: unknown): boolean => [400, 401, 403, 404, 405].includes(responseOf(error)?.status ?? 0)

/** Whether the token endpoint did not recognise the client, perhaps only because of how its secret was sent. */
export const isClientRefused = (error: unknown): boolean =>
  responseOf(error)?.status === 401 ||
  (error instanceof ResponseBodyError &&
    ['invalid_client', 'unauthorized_client', 'invalid_request'].includes(error.error))

/** Whether the UserInfo endpoint has described another user than the ID token. */
export const isOtherSubject = (error: unknown): boolean =>
  error instanceof ClientError && error.code === 'OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED'

const OtherIssuer = z.object({ cause: z.object({ body: z.object({ issuer: z.string() }) }) })

/** The issuer that a provider names, when that is not the address at which it was asked. */
export const announcedIssuer = (error: unknown): string | undefined =>
  error instanceof ClientError ? OtherIssuer.safeParse(error).data?.cause.body.issuer : undefined

const Algorithm = z.object({ alg: z.string() })
const Unverifiable = z.object({
  cause: z.object({ cause: Algorithm.or(z.object({ header: Algorithm }).transform(({ header }) => header)) }),
})

/** What is wrong with the kind of an ID token. A provider may announce algorithms that it does not use for this client. */
function whyUnreadable(error: unknown): string | undefined {
  const algorithm = Unverifiable.safeParse(error).data?.cause.cause.alg
  if (algorithm !== undefined && !usesPublicKey(algorithm)) return needsSigningKey([algorithm])
  const isEncrypted =
    error instanceof ClientError && error.cause instanceof Error && error.cause.message.includes('JWE')
  return isEncrypted
    ? 'The provider encrypts its ID tokens. Remove this client’s encryption key at the provider.'
    : undefined
}

/** Explains an error of the library, so that a user knows what to do, or whom to ask. */
export function explainLogin(error: unknown): ApiError {
  const own = ownError(error)
  if (own !== undefined) return own
  if (error instanceof ResponseBodyError || error instanceof AuthorizationResponseError) {
    const reason = error.error_description === undefined ? error.error : `${error.error}: ${error.error_description}`
    const hint = BY_PROVIDER[error.error] ?? 'The provider refused the login.'
    return problem('forbidden', `${hint} It reports "${reason.slice(0, 300)}".`, error)
  }
  if (isClientRefused(error)) return problem('forbidden', WRONG_CLIENT, error)
  const status = responseOf(error)?.status ?? 0
  if (status >= 500 || status === 429) return problem('unavailable', failing(status), error)
  const code = error instanceof ClientError ? (error.code ?? '') : ''
  const reason = error instanceof Error ? error.message : String(error)
  return problem(
    'verification_failed',
    whyUnreadable(error) ?? BY_CHECK[code] ?? `The provider sent an unexpected response: ${reason}.`,
    error,
  )
}

const EXAMPLES =
  'Keycloak: https://HOST/realms/REALM; Entra ID: https://login.microsoftonline.com/TENANT/v2.0; authentik: https://HOST/application/o/APPLICATION; Google: https://accounts.google.com'

function otherIssuer(typed: string, announced: string): string {
  const named = `The provider at ${typed} reports its issuer as ${announced.slice(0, 300)}.`
  return /^https:/i.test(announced)
    ? `${named} Enter that as the issuer, or correct the public URL at the provider.`
    : `${named} Its issuer must use HTTPS: correct its public URL, or the headers of the reverse proxy in front of it.`
}

/** Explains why there is no provider at an address. */
export function explainIssuer(error: unknown, issuer: string): ApiError {
  const own = ownError(error)
  if (own !== undefined) return own
  const announced = announcedIssuer(error)
  if (announced !== undefined) return problem('verification_failed', otherIssuer(issuer, announced), error)
  const { status = 0, headers } = responseOf(error) ?? {}
  if (status >= 500) return problem('unavailable', failing(status), error)
  const location = headers?.get('location')?.slice(0, 300)
  const redirect = location === undefined ? '' : `: it redirects to ${location}`
  const text = `There is no OpenID Connect provider at ${issuer}${redirect}. Enter its issuer URL. ${EXAMPLES}.`
  return problem('verification_failed', text, error)
}
