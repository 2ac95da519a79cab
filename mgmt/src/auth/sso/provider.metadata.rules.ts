/** The part of a provider's discovery document that decides whether, and how, it can be used. */
export interface Metadata {
  readonly authorization_endpoint?: string
  readonly token_endpoint?: string
  readonly jwks_uri?: string
  readonly id_token_signing_alg_values_supported?: readonly string[]
  readonly token_endpoint_auth_methods_supported?: readonly string[]
}

export type SecretMethod = 'client_secret_post' | 'client_secret_basic'
const SECRET_METHODS: readonly SecretMethod[] = ['client_secret_post', 'client_secret_basic']

/** The document comes from the network, so its types cannot be trusted. */
const listed = (values: readonly string[] | undefined): string[] => (Array.isArray(values) ? values.map(String) : [])

/** Both ways to send the client secret, the announced ones first. Providers often allow only one per client. */
export function secretMethods(metadata: Metadata): SecretMethod[] {
  const announced = listed(metadata.token_endpoint_auth_methods_supported)
  return SECRET_METHODS.toSorted((a, b) => Number(announced.includes(b)) - Number(announced.includes(a)))
}

export const usesPublicKey = (algorithm: string): boolean => !/^(HS\d+|none)$/i.test(algorithm)

export const needsSigningKey = (algorithms: readonly string[]): string =>
  `The provider does not sign ID tokens with a public key (it uses ${algorithms.join(', ').slice(0, 100)}). Choose a signing key for this client at the provider, for RS256 or ES256.`

/** Why no login with this provider can succeed. */
export function whyUnusable(metadata: Metadata, { hasSecret }: { hasSecret: boolean }): string | undefined {
  const algorithms = listed(metadata.id_token_signing_alg_values_supported)
  if (algorithms.length > 0 && !algorithms.some(usesPublicKey)) return needsSigningKey(algorithms)
  for (const endpoint of ['authorization_endpoint', 'token_endpoint', 'jwks_uri'] as const) {
    const url = URL.parse(metadata[endpoint] ?? '')
    if (url === null) return `The discovery document of the provider has no valid "${endpoint}".`
    if (url.protocol !== 'https:')
      return `The provider announces ${url.href.slice(0, 300)}, which does not use HTTPS. Correct its public URL, or the headers of the reverse proxy in front of it.`
  }
  const methods = listed(metadata.token_endpoint_auth_methods_supported)
  if (hasSecret && methods.length > 0 && !SECRET_METHODS.some(method => methods.includes(method)))
    return `The provider does not accept a client secret: it offers ${methods.join(', ').slice(0, 200)}. Allow client_secret_basic or client_secret_post there.`
  return undefined
}
