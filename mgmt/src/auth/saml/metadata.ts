import { X509Certificate } from 'node:crypto'
import { readMetadata } from './saml.parse.ts'
import type { SamlCertificate } from './saml.schema.ts'

/** What metadata means for logins. Providers change other parts, such as its id, with every download. */
export interface Provider {
  issuer: string
  loginUrl: string
  certificates: SamlCertificate[]
}

function describeCertificate(base64: string): SamlCertificate {
  try {
    const { subject = '', validToDate, publicKey, fingerprint256 } = new X509Certificate(Buffer.from(base64, 'base64'))
    const keyBits = publicKey.asymmetricKeyDetails?.modulusLength
    if (publicKey.asymmetricKeyType === 'rsa' && keyBits !== undefined)
      return { subject: subject.replaceAll('\n', ', '), validTo: validToDate.toISOString(), keyBits, fingerprint256 }
  } catch {}
  throw new Error('a signing certificate is damaged, or has no RSA key')
}

/** Throws a readable message. */
export async function providerIn(metadata: string): Promise<Provider> {
  const { issuer, loginUrl, certificates } = readMetadata(metadata)
  return { issuer, loginUrl, certificates: certificates.map(describeCertificate) }
}
