import type { KeyObject, X509Certificate } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import {
  chainOf,
  isSelfSigned,
  issuerOf,
  readCertificates,
  readPrivateKey,
  subjectOf,
} from '../../core/lib/certificates.ts'

const MIN_RSA_BITS = 2048
const MIN_CURVES = new Set(['prime256v1', 'secp384r1', 'secp521r1'])
const WEAK_SIGNATURE = /md5|sha1(?!\d)/i

type Field = 'certificate' | 'key'

function refuse(field: Field, message: string): never {
  throw new ApiError('invalid_request', `The ${field} cannot be used: ${message}.`, {
    details: { issues: [{ in: 'body', path: field, message }] },
  })
}

/** Reads a text with `read`; errors are reported for this field. */
function readField<T>(field: Field, text: string, read: (text: string) => T): T {
  try {
    return read(text)
  } catch (error) {
    return refuse(field, error instanceof Error ? error.message : String(error))
  }
}

/** Why clients reject this key, or will do so soon; undefined when it is strong enough. */
function weakness({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): string | undefined {
  if (type === 'rsa' || type === 'rsa-pss') {
    const bits = details?.modulusLength ?? 0
    return bits < MIN_RSA_BITS ? `RSA keys of ${bits} bits are weak; use ${MIN_RSA_BITS} or more` : undefined
  }
  if (type !== 'ec') return `browsers do not support keys of type ${type ?? '?'}; use RSA or ECDSA`
  const curve = details?.namedCurve ?? '?'
  return MIN_CURVES.has(curve) ? undefined : `browsers do not support the curve ${curve}; use P-256 or P-384`
}

/** Throws when clients do not accept the certificate now. */
function checkEach(each: X509Certificate, which: string, now: Date): void {
  if (each.validToDate <= now) refuse('certificate', `${which} has expired`)
  if (each.validFromDate > now) refuse('certificate', `${which} is not valid yet; check the clock of this host`)
  const signature = each.signatureAlgorithm ?? ''
  if (!isSelfSigned(each) && WEAK_SIGNATURE.test(signature))
    refuse('certificate', `${which} is signed with ${signature}, which is weak`)
}

/**
 * Orders and validates a certificate with its chain and key: they match, are valid now, and are strong enough. Returns
 * the text to store, key first. Throws `invalid_request`, never with a part of the key.
 */
export function checkedPair(
  certificate: string,
  key: string,
  now: Date,
): { pem: string; certificate: string; fingerprint256: string } {
  const certificates = readField('certificate', certificate, readCertificates)
  const privateKey = readField('key', key, readPrivateKey)
  const found = chainOf(privateKey, certificates)
  if (found === undefined) refuse('key', 'it matches none of the certificates')
  const { chain, complete, others } = found
  const [own] = chain
  const weak = weakness(own.publicKey)
  if (weak !== undefined) refuse('key', weak)
  chain.forEach((each, index) => {
    checkEach(each, index === 0 ? 'it' : `the certificate of its issuer "${subjectOf(each)}"`, now)
  })
  // A bundle may contain unrelated certificates. But a root that does not connect to the chain means that an
  // intermediate one is missing.
  if (!complete && others.some(each => each.ca && (chain.length === 1 || isSelfSigned(each)))) {
    refuse('certificate', `the certificate of its issuer "${issuerOf(chain.at(-1) ?? own)}" is missing`)
  }
  const pem = [String(privateKey.export({ type: 'pkcs8', format: 'pem' })), ...chain.map(each => each.toString())]
  return {
    pem: pem.map(part => `${part.trim()}\n`).join(''),
    certificate: own.toString(),
    fingerprint256: own.fingerprint256,
  }
}
