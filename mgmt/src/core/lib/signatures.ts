import { createPublicKey, KeyObject, sign, verify } from 'node:crypto'

/** The Ed25519 signatures of updates, extensions and the update feed. */

export interface UpdateKeys {
  /** Empty when the image was built without a key. */
  trusted: readonly KeyObject[]
  withdrawn: readonly KeyObject[]
}

/** A private key, or a function that has a key elsewhere sign the message. */
export type Signer = KeyObject | ((message: Buffer) => Buffer)

export const signatureOf = (message: Buffer, signer: Signer): Buffer =>
  signer instanceof KeyObject ? sign(null, message, signer) : signer(message)

/** Which kind of key has made a signature. That of a changed message is `unknown`. */
export function signedBy(message: Buffer, signature: Buffer, keys: UpdateKeys): 'trusted' | 'withdrawn' | 'unknown' {
  const fits = (key: KeyObject) => verify(null, message, key, signature)
  if (keys.withdrawn.some(fits)) return 'withdrawn'
  return keys.trusted.some(fits) ? 'trusted' : 'unknown'
}

/** The Ed25519 public keys in a PEM text. Anything else in it is skipped. */
export function publicKeysIn(pem: string): KeyObject[] {
  return (pem.match(/-----BEGIN PUBLIC KEY-----[^-]*-----END PUBLIC KEY-----/g) ?? []).flatMap(block => {
    try {
      const key = createPublicKey(block)
      return key.asymmetricKeyType === 'ed25519' ? key : []
    } catch {
      return []
    }
  })
}

export const pemOf = (keys: readonly KeyObject[]): string =>
  keys.map(key => key.export({ type: 'spki', format: 'pem' })).join('')

export const without = (keys: readonly KeyObject[], others: readonly KeyObject[]): KeyObject[] =>
  keys.filter(key => !others.some(other => other.equals(key)))
