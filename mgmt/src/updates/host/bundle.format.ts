import { z } from 'zod'
import { type Signer, signatureOf, signedBy, type UpdateKeys } from '../../core/lib/signatures.ts'

/**
 * An update is one file: magic, length of the manifest (32 bits, little endian), the manifest as JSON, an Ed25519
 * signature over all of this, and the parts. The signed head comes first, so that nothing is written before it was
 * verified. Pure.
 */

export const MAGIC = Buffer.from('LQXUPDATE1\n')
export const SIGNATURE_BYTES = 64
const MAX_MANIFEST_BYTES = 64 * 1024
const LENGTH_BYTES = 4

/** In systemd's format (IMAGE_VERSION in os-release(5)); partition labels are limited to 36 characters. */
export const Version = z.string().regex(/^[0-9][A-Za-z0-9.~^-]{0,31}$/, 'use digits, letters and dots, 32 at most')

const Part = z.strictObject({
  bytes: z
    .number()
    .int()
    .positive()
    .max(8 * 1024 ** 3),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
})

export const Manifest = z.strictObject({
  product: z.literal('limiquantix'),
  version: Version,
  /** systemd's name, for example `x86-64`. */
  architecture: z.string().max(32),
  /** Root hash of the verity partition; also part of the kernel command line. */
  rootHash: z.string().regex(/^[0-9a-f]{64}$/),
  /** In the order of the file. */
  parts: z.strictObject({ verity: Part, root: Part, kernel: Part }),
})
export type Manifest = z.infer<typeof Manifest>

export const PART_NAMES = ['verity', 'root', 'kernel'] as const
export type PartName = (typeof PART_NAMES)[number]

/** Length of the whole file, including its head of `headBytes`. */
export const totalBytes = ({ parts }: Manifest, headBytes: number): number =>
  PART_NAMES.reduce((sum, name) => sum + parts[name].bytes, headBytes)

/** Everything before the parts. */
export function encodeHead(manifest: Manifest, signer: Signer): Buffer {
  const json = Buffer.from(JSON.stringify(manifest))
  const length = Buffer.alloc(LENGTH_BYTES)
  length.writeUInt32LE(json.length)
  const signed = Buffer.concat([MAGIC, length, json])
  return Buffer.concat([signed, signatureOf(signed, signer)])
}

export type Head =
  /** At least this many bytes are needed. */
  | { kind: 'short'; needed: number }
  | { kind: 'refused'; reason: 'not_an_update' | 'wrong_signature' | 'withdrawn_key' | 'unreadable' }
  | { kind: 'read'; manifest: Manifest; headBytes: number }

/** Readable reasons for a rejected head. */
export const HEAD_REASONS = {
  not_an_update: 'This file is not an update of LimiQuantix. Choose a file that ends in .lqxupdate.',
  wrong_signature:
    'This update was signed with another key than the one this host trusts, or it was changed on the way. Get a new copy from the publisher of your images.',
  withdrawn_key:
    'This update was signed with a key that has been withdrawn. Get a current version from the publisher of your images.',
  unreadable: 'This update has a newer format than this version supports. Install an intermediate version first.',
} as const

/** Parses and verifies the head from the first bytes of a file. */
export function readHead(bytes: Buffer, keys: UpdateKeys): Head {
  const lengthAt = MAGIC.length
  const known = Math.min(bytes.length, lengthAt)
  if (!bytes.subarray(0, known).equals(MAGIC.subarray(0, known))) return { kind: 'refused', reason: 'not_an_update' }
  if (bytes.length < lengthAt + LENGTH_BYTES) return { kind: 'short', needed: lengthAt + LENGTH_BYTES }
  const length = bytes.readUInt32LE(lengthAt)
  if (length > MAX_MANIFEST_BYTES) return { kind: 'refused', reason: 'not_an_update' }
  const end = lengthAt + LENGTH_BYTES + length
  if (bytes.length < end + SIGNATURE_BYTES) return { kind: 'short', needed: end + SIGNATURE_BYTES }
  const key = signedBy(bytes.subarray(0, end), bytes.subarray(end, end + SIGNATURE_BYTES), keys)
  if (key !== 'trusted') return { kind: 'refused', reason: key === 'withdrawn' ? 'withdrawn_key' : 'wrong_signature' }
  const parsed = Manifest.safeParse(jsonOf(bytes.subarray(lengthAt + LENGTH_BYTES, end)))
  if (!parsed.success) return { kind: 'refused', reason: 'unreadable' }
  return { kind: 'read', manifest: parsed.data, headBytes: end + SIGNATURE_BYTES }
}

function jsonOf(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString('utf8'))
  } catch {
    return undefined
  }
}
