import { X509Certificate } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import { type Assertion, readAssertion, readMetadata, usesSha1 } from './saml.parse.ts'
import type { SamlSettings } from './saml.schema.ts'

const CLOCK_SKEW_MS = 120_000
export const MIN_KEY_BITS = 2048

/** One login. */
export interface Exchange {
  settings: SamlSettings
  requestId: string
  /** The assertion consumer service on this host. */
  acsUrl: string
}

/** A response whose signature was verified. */
export interface VerifiedResponse extends Assertion {
  /** It is signed with SHA-1, or with a key that is too short. */
  readonly hasWeakSignature: boolean
}

const isShort = (certificate: string): boolean => {
  const { publicKey } = new X509Certificate(Buffer.from(certificate, 'base64'))
  return (publicKey.asymmetricKeyDetails?.modulusLength ?? 0) < MIN_KEY_BITS
}

async function serviceProvider({ settings, requestId, acsUrl }: Exchange, trusted?: string[]) {
  // Loaded on first use, so that a host without SAML does not spend memory on it.
  const { SAML, ValidateInResponseTo } = await import('@node-saml/node-saml')
  const { issuer, loginUrl, certificates } = readMetadata(settings.metadata)
  return new SAML({
    issuer: settings.entityId,
    audience: settings.entityId,
    callbackUrl: acsUrl,
    idpIssuer: issuer,
    idpCert: trusted ?? certificates,
    entryPoint: loginUrl,
    // Providers sign the response or the assertion, and the library requires one of the two.
    wantAuthnResponseSigned: false,
    wantAssertionsSigned: false,
    // The provider decides on the NameID, and on how users authenticate.
    identifierFormat: null,
    disableRequestedAuthnContext: true,
    acceptedClockSkewMs: CLOCK_SKEW_MS,
    generateUniqueId: () => requestId,
    validateInResponseTo: ValidateInResponseTo.always,
    // The only open request is the one of this browser.
    cacheProvider: {
      saveAsync: async () => null,
      getAsync: async id => (id === requestId ? new Date().toISOString() : null),
      removeAsync: async id => id,
    },
  })
}

export const loginUrlOf = async (exchange: Exchange): Promise<string> =>
  await (await serviceProvider(exchange)).getAuthorizeUrlAsync('', undefined, {})

const REMEDIES: [RegExp, string][] = [
  [/No decryption key/, 'Turn off the encryption of assertions at the provider.'],
  [
    /signature|issuer/i,
    'If the provider has a new certificate, load its metadata again in Settings → SAML. With a metadata URL, try again in a minute.',
  ],
  [/audience/i, 'The entity ID in Settings → SAML must match the one at the provider.'],
  [/expired|not yet valid|subject confirmation/, 'Check the clocks of this host and of the provider.'],
  [/InResponseTo/, 'Log in again from this page.'],
]

const validate = async (response: string, exchange: Exchange, trusted: string[]) =>
  await (await serviceProvider(exchange, trusted)).validatePostResponseAsync({ SAMLResponse: response })

/** The library does not say which key has signed, so the response is verified again without the short ones. */
async function hasWeakSignature(response: string, exchange: Exchange, certificates: string[]): Promise<boolean> {
  const strong = certificates.filter(each => !isShort(each))
  if (strong.length === 0 || usesSha1(Buffer.from(response, 'base64').toString())) return true
  if (strong.length === certificates.length) return false
  return (await validate(response, exchange, strong).catch(() => undefined)) === undefined
}

/** Throws `forbidden` with the reason. */
export async function userIn(response: string, exchange: Exchange): Promise<VerifiedResponse> {
  const { certificates } = readMetadata(exchange.settings.metadata)
  try {
    const { profile } = await validate(response, exchange, certificates)
    const assertion = profile?.getAssertionXml?.()
    if (assertion === undefined) throw new Error('it contains no assertion')
    return {
      ...readAssertion(assertion, { groupsAttribute: exchange.settings.groupsAttribute, recipient: exchange.acsUrl }),
      hasWeakSignature: await hasWeakSignature(response, exchange, certificates),
    }
  } catch (error) {
    const reason = (error instanceof Error ? error.message : String(error)).slice(0, 300)
    const remedy = REMEDIES.find(([pattern]) => pattern.test(reason))?.[1] ?? ''
    throw new ApiError('forbidden', `The response of the provider was rejected: ${reason}. ${remedy}`.trim())
  }
}
