import { ApiError } from '../../core/api/errors.ts'
import type { ExternalUser } from '../external.rules.ts'
import { readAssertion, readMetadata } from './saml.parse.ts'
import type { SamlSettings } from './saml.schema.ts'

const CLOCK_SKEW_MS = 120_000

/** One login. */
export interface Exchange {
  settings: SamlSettings
  requestId: string
  /** The assertion consumer service on this host. */
  acsUrl: string
}

async function serviceProvider({ settings, requestId, acsUrl }: Exchange) {
  // Loaded on first use, so that a host without SAML does not spend memory on it.
  const { SAML, ValidateInResponseTo } = await import('@node-saml/node-saml')
  const { issuer, loginUrl, certificates } = readMetadata(settings.metadata)
  return new SAML({
    issuer: settings.entityId,
    audience: settings.entityId,
    callbackUrl: acsUrl,
    idpIssuer: issuer,
    idpCert: certificates,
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
  [/signature|issuer/i, 'If the provider has a new certificate, load its metadata again in Settings → SAML.'],
  [/audience/i, 'The entity ID in Settings → SAML must match the one at the provider.'],
  [/expired|not yet valid|subject confirmation/, 'Check the clocks of this host and of the provider.'],
  [/InResponseTo/, 'Log in again from this page.'],
]

/** Throws `forbidden` with the reason. */
export async function userIn(response: string, exchange: Exchange): Promise<ExternalUser> {
  const provider = await serviceProvider(exchange)
  try {
    const { profile } = await provider.validatePostResponseAsync({ SAMLResponse: response })
    const assertion = profile?.getAssertionXml?.()
    if (assertion === undefined) throw new Error('it contains no assertion')
    return readAssertion(assertion, { groupsAttribute: exchange.settings.groupsAttribute, recipient: exchange.acsUrl })
  } catch (error) {
    const reason = (error instanceof Error ? error.message : String(error)).slice(0, 300)
    const remedy = REMEDIES.find(([pattern]) => pattern.test(reason))?.[1] ?? ''
    throw new ApiError('forbidden', `The response of the provider was rejected: ${reason}. ${remedy}`.trim())
  }
}
