import { type Cipheriv, createCipheriv, randomBytes } from 'node:crypto'
import { pipeline, type Readable } from 'node:stream'

/** AES-256-CTR for a temporary file that is written once. Its key is never stored, so the file dies with the service. */

const BLOCK_BYTES = 16

export const newTemporaryKey = (): Buffer => randomBytes(32)

/** Encrypts or decrypts the bytes of the file from `position` on. */
export function cipherAt(key: Buffer, position: number): Cipheriv {
  const counter = Buffer.alloc(BLOCK_BYTES)
  counter.writeBigUInt64BE(BigInt(Math.floor(position / BLOCK_BYTES)), 8)
  const cipher = createCipheriv('aes-256-ctr', key, counter)
  cipher.update(Buffer.alloc(position % BLOCK_BYTES))
  return cipher
}

/** The reader of the result gets the errors of `content`. */
export const decrypted = (content: Readable, key: Buffer, position: number): Readable =>
  pipeline(content, cipherAt(key, position), () => {})
