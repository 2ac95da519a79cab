import type { Identity } from './claims.rules.ts'
import type { SsoConfig } from './sso.schema.ts'

export type Provider = Pick<SsoConfig, 'issuer' | 'clientId' | 'clientSecret' | 'ca' | 'scope'>

/** Bind a login to the browser that began it. */
export interface LoginSecrets {
  readonly state: string
  readonly nonce: string
  /** Of PKCE (RFC 7636). */
  readonly verifier: string
}

/** An OpenID Connect provider. Everything rejects with an `ApiError` that says what to do. */
export interface ProviderClient {
  /** Checks, bypassing the cache, whether users can log in with this provider. */
  check(provider: Provider): Promise<void>
  /** Address of the page on which the user logs in. The provider then sends the browser to `redirectUri`. */
  loginUrl(provider: Provider, redirectUri: string, secrets: LoginSecrets): Promise<string>
  /** What the provider knows about the user; `returned` is the address that it sent the browser to. */
  identify(provider: Provider, returned: URL, secrets: LoginSecrets): Promise<Identity>
}
