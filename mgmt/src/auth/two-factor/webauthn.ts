import { isIP } from 'node:net'
import { ApiError } from '../../core/api/errors.ts'
import type { Passkey } from './factors.store.ts'
import type { PasskeyAssertion, PasskeyAttestation } from './passkey.schema.ts'

/** Loaded on first use, so that a host without passkeys does not spend memory on it. */
const library = () => import('@simplewebauthn/server')

/** The DNS name to which browsers bind passkeys; undefined for an IP address, where they offer none. */
export function siteOf(origin: string): string | undefined {
  const name = URL.parse(origin)?.hostname
  return name === undefined || name.startsWith('[') || isIP(name) !== 0 ? undefined : name
}

const descriptorsOf = (passkeys: readonly Passkey[]) => passkeys.map(({ credentialId }) => ({ id: credentialId }))
const credentialOf = <Sent extends { id: string }>({ id, ...response }: Sent) =>
  ({ id, rawId: id, type: 'public-key', clientExtensionResults: {}, response }) as const

export async function creationOptions(site: string, userName: string, existing: readonly Passkey[]) {
  return await (await library()).generateRegistrationOptions({
    rpName: 'LimiQuantix',
    rpID: site,
    userName,
    attestationType: 'none',
    excludeCredentials: descriptorsOf(existing),
    // The password is the other factor, so a security key without a PIN is enough.
    authenticatorSelection: { residentKey: 'preferred', userVerification: 'preferred' },
  })
}

/** With a certificate, the library would download revocation lists from addresses that the sender chose. */
async function isWithoutCertificates({ attestationObject }: PasskeyAttestation): Promise<boolean> {
  const { decodeAttestationObject } = await import('@simplewebauthn/server/helpers')
  const decoded = decodeAttestationObject(new Uint8Array(Buffer.from(attestationObject, 'base64url')))
  return ['none', 'packed'].includes(decoded.get('fmt')) && decoded.get('attStmt').get('x5c') === undefined
}

export async function verifyCreation(
  sent: PasskeyAttestation,
  { challenge, origin, site }: { challenge: string; origin: string; site: string },
): Promise<Pick<Passkey, 'site' | 'credentialId' | 'publicKey' | 'counter'>> {
  try {
    if (!(await isWithoutCertificates(sent))) throw new Error('no attestation was requested')
    const { registrationInfo } = await (await library()).verifyRegistrationResponse({
      response: credentialOf(sent),
      expectedChallenge: challenge,
      expectedOrigin: origin,
      expectedRPID: site,
      requireUserVerification: false,
    })
    if (registrationInfo === undefined) throw new Error('the signature is invalid')
    const { id, publicKey, counter } = registrationInfo.credential
    return { site, credentialId: id, publicKey: Buffer.from(publicKey).toString('base64url'), counter }
  } catch (cause) {
    throw new ApiError('verification_failed', 'The passkey could not be verified. Try again.', { cause })
  }
}

export async function requestOptions(site: string, passkeys: readonly Passkey[]) {
  return await (await library()).generateAuthenticationOptions({
    rpID: site,
    allowCredentials: descriptorsOf(passkeys),
  })
}

/** The new signature counter; undefined when the assertion is not valid. */
export async function verifyAssertion(
  sent: PasskeyAssertion,
  { site, credentialId, publicKey, counter }: Passkey,
  { isChallenge, origin }: { isChallenge: (challenge: string) => boolean; origin: string },
): Promise<number | undefined> {
  const { verifyAuthenticationResponse } = await library()
  const result = await verifyAuthenticationResponse({
    response: credentialOf(sent),
    expectedChallenge: isChallenge,
    expectedOrigin: origin,
    expectedRPID: site,
    credential: { id: credentialId, publicKey: new Uint8Array(Buffer.from(publicKey, 'base64url')), counter },
    requireUserVerification: false,
  }).catch(() => undefined)
  return result?.verified ? result.authenticationInfo.newCounter : undefined
}
