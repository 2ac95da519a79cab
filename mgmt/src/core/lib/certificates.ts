import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { type PemBlock, pemBlocks } from './pem.parse.ts'
import { pkcs7Certificates } from './pkcs7.parse.ts'

const isCertificate = ({ label }: PemBlock) => /^(X509 |TRUSTED )?CERTIFICATE$|^PKCS ?7$/.test(label)

/** The certificates in a PEM block: one, or a PKCS #7 bundle, for which Windows uses the same label. */
function certificatesIn({ pem }: PemBlock): X509Certificate[] {
  const der = Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64')
  try {
    return [new X509Certificate(der)]
  } catch {
    const bundled = pkcs7Certificates(der)
    if (bundled.length === 0) throw new Error('part of it is damaged')
    return bundled.map(each => new X509Certificate(each))
  }
}

/**
 * All certificates in a PEM text, without duplicates. Throws a readable message when there is none or one is invalid.
 */
export function readCertificates(text: string): X509Certificate[] {
  const found = pemBlocks(text).filter(isCertificate).flatMap(certificatesIn)
  if (found.length === 0) throw new Error('it contains no "CERTIFICATE" PEM block')
  return [...new Map(found.map(each => [each.fingerprint256, each])).values()]
}

/** Throws a readable message when the text contains no usable CA certificate. */
export function checkCaCertificates(text: string): void {
  if (/PRIVATE KEY-----/.test(text)) throw new Error('it contains a private key: provide only the certificates')
  readCertificates(text)
}

/**
 * TLS options that trust only the CAs in a PEM text; null trusts the public ones. An intermediate CA is enough, its
 * root is not needed.
 */
export function trusting(caCertificates: string | null): { ca?: string[]; allowPartialTrustChain?: boolean } {
  if (caCertificates === null) return {}
  return { ca: readCertificates(caCertificates).map(String), allowPartialTrustChain: true }
}

/** The private key in a PEM text. Throws a readable message that never contains a part of the key. */
export function readPrivateKey(text: string): KeyObject {
  const block = pemBlocks(text).find(({ label }) => label.endsWith('PRIVATE KEY'))
  if (block === undefined) throw new Error('it contains no "PRIVATE KEY" PEM block')
  if (block.encrypted) throw new Error('it is protected by a passphrase; remove that first')
  try {
    return createPrivateKey(block.pem)
  } catch {
    // OpenSSL's message may quote the key.
    throw new Error('it is damaged')
  }
}

/** A distinguished name on one line. The type is wrong: the name can be missing. */
const oneLine = (name: string | undefined): string => (name ?? '').replaceAll('\n', ', ')
export const subjectOf = (certificate: X509Certificate): string => oneLine(certificate.subject)
export const issuerOf = (certificate: X509Certificate): string => oneLine(certificate.issuer)

/** True when it was signed with its own key. */
export const isSelfSigned = (certificate: X509Certificate): boolean =>
  certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey)

const isIssuedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)

/** Sorts by expiry, latest first. */
const byExpiry = (a: X509Certificate, b: X509Certificate) => b.validToDate.getTime() - a.validToDate.getTime()

export interface Chain {
  /** The certificate of the key, then its issuers without the root, which clients have. */
  chain: [X509Certificate, ...X509Certificate[]]
  /** Certificates that are not part of the chain. */
  others: X509Certificate[]
  /** True when the chain ends at a root certificate. */
  complete: boolean
}

/** Builds the chain for a private key; undefined when no certificate matches it. */
export function chainOf(key: KeyObject, certificates: readonly X509Certificate[]): Chain | undefined {
  const own = certificates.filter(each => each.checkPrivateKey(key)).sort(byExpiry)[0]
  if (own === undefined) return undefined
  const chain: Chain['chain'] = [own]
  const issuers = new Set<X509Certificate>()
  let complete = isSelfSigned(own)
  while (!complete) {
    const last = chain.at(-1) ?? own
    const found = certificates.filter(each => !chain.includes(each) && isIssuedBy(last, each)).sort(byExpiry)
    for (const each of found) issuers.add(each)
    if (found[0] === undefined) break
    if (isSelfSigned(found[0])) complete = true
    else chain.push(found[0])
  }
  return { chain, complete, others: certificates.filter(each => !chain.includes(each) && !issuers.has(each)) }
}
