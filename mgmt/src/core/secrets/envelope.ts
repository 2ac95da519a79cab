import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto'
import { z } from 'zod'

const CIPHER = 'aes-256-gcm'
export const KEY_BYTES = 32
const NONCE_BYTES = 12
const TAG_BYTES = 16

/** Stored in place of a secret. It is an object, so that no text of a user can be taken for one. */
export const Envelope = z.object({
  keyId: z.string(),
  /** Nonce, ciphertext and tag, in base64. */
  encrypted: z.string(),
  /** Null for a secret that was stored before encryption began. */
  changedAt: z.string().nullable(),
})
export type Envelope = z.infer<typeof Envelope>

export interface DataKey {
  readonly id: string
  readonly bytes: Buffer
}

/** The keys of one store. They are kept outside it. */
export interface Keyring {
  /** The one to encrypt with. It is durable when this resolves. */
  active(): Promise<DataKey>
  find(id: string): DataKey | undefined
}

export const dataKey = (bytes: Buffer): DataKey => ({
  id: createHash('sha256').update(bytes).digest('hex').slice(0, 16),
  bytes,
})

/** `place` is authenticated, so that a secret cannot be moved to a record that would send it to another server. */
export function encrypt(text: string, key: DataKey, place: string): string {
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv(CIPHER, key.bytes, nonce).setAAD(Buffer.from(place))
  return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]).toString('base64')
}

/** Undefined when it was changed, or belongs to another key or place. */
export function decrypt(encrypted: string, key: DataKey, place: string): string | undefined {
  const bytes = Buffer.from(encrypted, 'base64')
  try {
    const decipher = createDecipheriv(CIPHER, key.bytes, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
    decipher.setAAD(Buffer.from(place)).setAuthTag(bytes.subarray(-TAG_BYTES))
    return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString()
  } catch {
    return undefined
  }
}
