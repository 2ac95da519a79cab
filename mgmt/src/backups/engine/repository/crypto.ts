import crypto, {
  type Cipheriv,
  createCipheriv,
  createDecipheriv,
  createHash,
  hash,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto'
import { promisify } from 'node:util'
import { isMainThread } from 'node:worker_threads'
import { zstdCompress, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { free } from '../../../system/free-buffer.ts'
import { piecesOf } from '../backends/backend.ts'

/** restic's encryption: a random IV, AES-256-CTR, and Poly1305-AES over the ciphertext. */

/** 64 bytes: the key of AES-256, then `k` and `r` of Poly1305-AES. */
export type Key = Buffer

const [IV_BYTES, TAG_BYTES] = [16, 16]

interface Mac {
  update(data: Buffer): Mac
  final(): Buffer
}
/** Newer than Node's type definitions. */
const { createMac } = crypto as unknown as { createMac(algorithm: 'poly1305', key: Buffer): Mac }

export const sha256 = (parts: Buffer[]): string =>
  parts[0] && parts.length === 1
    ? hash('sha256', parts[0])
    : parts.reduce((sum, part) => sum.update(part), createHash('sha256')).digest('hex')

/** Creating a cipher costs far more than its one block. ECB keeps no state between whole blocks. */
const nonceCiphers = new WeakMap<Key, Cipheriv>()

function tagOf(key: Key, iv: Buffer, ciphertext: Buffer[]): Buffer {
  const cipher = nonceCiphers.get(key) ?? createCipheriv('aes-128-ecb', key.subarray(32, 48), null)
  nonceCiphers.set(key, cipher)
  const nonce = cipher.update(iv)
  const mac = createMac('poly1305', Buffer.concat([key.subarray(48), nonce]))
  return ciphertext.reduce((each, part) => each.update(part), mac).final()
}

/** The IV, any number of pieces of ciphertext, and the tag. */
export type Sealed = [Buffer, ...Buffer[], Buffer]

export function startSealing(key: Key) {
  const iv = randomBytes(IV_BYTES)
  const cipher = createCipheriv('aes-256-ctr', key.subarray(0, 32), iv)
  const ciphertext: Buffer[] = []
  return {
    add: (plain: Buffer) => void ciphertext.push(cipher.update(plain)),
    finish: (): Sealed => [iv, ...ciphertext, tagOf(key, iv, ciphertext)],
  }
}

export function seal(key: Key, plain: Buffer): Sealed {
  const sealing = startSealing(key)
  sealing.add(plain)
  return sealing.finish()
}

export const asSealed = (bytes: Buffer): Sealed => [
  bytes.subarray(0, IV_BYTES),
  bytes.subarray(IV_BYTES, -TAG_BYTES),
  bytes.subarray(IV_BYTES).subarray(-TAG_BYTES),
]

/** Authenticates everything, then decrypts a piece at a time. Undefined when the key is wrong or the data damaged. */
export function unsealPieces(key: Key, [iv, ...ciphertext]: Sealed, pieceBytes?: number) {
  const tag = ciphertext.pop()
  if (iv.length !== IV_BYTES || tag?.length !== TAG_BYTES) return undefined
  if (!timingSafeEqual(tagOf(key, iv, ciphertext), tag)) return undefined
  const decipher = createDecipheriv('aes-256-ctr', key.subarray(0, 32), iv)
  return piecesOf(ciphertext, pieceBytes).map((piece): Buffer => decipher.update(piece))
}

export function unseal(key: Key, sealed: Sealed): Buffer | undefined {
  const pieces = unsealPieces(key, sealed, Number.POSITIVE_INFINITY)?.toArray()
  return pieces?.length === 1 ? pieces[0] : pieces && Buffer.concat(pieces)
}

/** The main thread leaves it to Node's thread pool. That has four threads, which would limit eight of ours. */
const zstd = isMainThread ? promisify(zstdCompress) : zstdCompressSync

/** Into one buffer. */
export const compress = async (plain: Buffer): Promise<Buffer> =>
  await zstd(plain, { chunkSize: plain.length + 1024, pledgedSrcSize: plain.length })

/** Whether zstd refused its input, or found more data in it than was declared. */
export const isUndecodable = (error: unknown): boolean =>
  /^(ZSTD_error_(?!memory)|ERR_BUFFER_TOO_LARGE|Z_BUF_ERROR)/.test((error as NodeJS.ErrnoException).code ?? '')

/** The largest chunk fits. A declared length is not trusted with more memory before the data is there. */
const MAX_OUTPUT_BUFFER = 16 * 1024 ** 2

function decompress(stored: Buffer, plainLength: number): Buffer | undefined {
  const chunkSize = Math.min(plainLength, MAX_OUTPUT_BUFFER) + 64
  try {
    return zstdDecompressSync(stored, { chunkSize, maxOutputLength: plainLength })
  } catch (error) {
    if (isUndecodable(error)) return undefined
    throw error
  }
}

/** The content of a blob, if it is what its id says. `plainLength` is 0 for one that is not compressed. */
export function openBlob(key: Key, id: string, sealed: Sealed, plainLength: number): Buffer | undefined {
  const stored = unseal(key, sealed)
  const plain = stored !== undefined && plainLength > 0 ? decompress(stored, plainLength) : stored
  if (stored !== undefined && stored !== plain) free(stored)
  return plain !== undefined && sha256([plain]) === id ? plain : undefined
}
