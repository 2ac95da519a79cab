import { z } from 'zod'
import { type Signer, signatureOf, signedBy, type UpdateKeys } from '../../core/lib/signatures.ts'
import { ExtensionName } from './extension.schema.ts'

/**
 * An extension is one file: a signed line of text, padded to a block, and the disk image that systemd merges. Media and
 * updates have the same file appended to the root file system. `/usr/lib/limiquantix/extension` reads the line too.
 * Pure.
 */

/** Also the block size of the root file system, so that both begin at a whole block. */
export const HEAD_BYTES = 4096
const MAGIC = 'limiquantix-extension'

const ExtensionHead = z.strictObject({
  name: ExtensionName,
  /** Of the image that it belongs to. */
  version: z.string().regex(/^[0-9][A-Za-z0-9.~^-]{0,31}$/),
  /** Of the disk image. */
  bytes: z.coerce
    .number()
    .int()
    .positive()
    .max(1024 ** 3),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
})
export type ExtensionHead = z.infer<typeof ExtensionHead>

export function encodeExtensionHead({ name, version, bytes, sha256 }: ExtensionHead, signer: Signer): Buffer {
  const words = `${MAGIC} ${name} ${version} ${bytes} ${sha256}`
  const head = Buffer.alloc(HEAD_BYTES)
  head.write(`${words} ${signatureOf(Buffer.from(words), signer).toString('base64')}\n`)
  return head
}

/** The content of a file's first block, from an untrusted source. */
export function parseExtensionHead(block: Buffer): ExtensionHead | undefined {
  const [magic, name, version, bytes, sha256] = lineOf(block).split(' ')
  const parsed = ExtensionHead.safeParse({ name, version, bytes, sha256 })
  return magic === MAGIC && parsed.success ? parsed.data : undefined
}

const lineOf = (block: Buffer) => block.toString('latin1', 0, Math.max(0, block.indexOf('\n')))

/** True when this first block was signed with a trusted key. */
export function isSigned(block: Buffer, keys: UpdateKeys): boolean {
  const line = lineOf(block)
  const at = line.lastIndexOf(' ')
  return signedBy(Buffer.from(line.slice(0, at)), Buffer.from(line.slice(at + 1), 'base64'), keys) === 'trusted'
}
