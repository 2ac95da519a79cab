import { createHash, generateKeyPairSync } from 'node:crypto'
import { FIRST_LEVEL, SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import type { Signer, UpdateKeys } from '../core/lib/signatures.ts'
import { encodeHead, type Manifest } from '../updates/host/bundle.format.ts'

/** Small updates for tests: the real format with dummy content. */
export const KEYS = generateKeyPairSync('ed25519')
export const TRUSTED: UpdateKeys = { trusted: [KEYS.publicKey], withdrawn: [] }

/** A PE file whose only section is the os-release. That of level 1 does not state a level. */
export function kernelImage(version: string, level: number): Buffer {
  const release = `IMAGE_VERSION="${version}"\n${level > FIRST_LEVEL ? `LIMIQUANTIX_LEVEL=${level}\n` : ''}`
  const [signature, section, content] = [0x40, 0x58, 0x80]
  const head = Buffer.alloc(content)
  head.write('MZ')
  head.writeUInt32LE(signature, 0x3c)
  head.write('PE', signature)
  head.writeUInt16LE(1, signature + 6)
  head.write('.osrel', section)
  for (const size of [8, 16]) head.writeUInt32LE(release.length, section + size)
  head.writeUInt32LE(content, section + 20)
  return Buffer.concat([head, Buffer.from(release)])
}

export function testBundle(
  version: string,
  { level = SUPPORTED_LEVEL, ...change }: Partial<Manifest> & { level?: number } = {},
  key: Signer = KEYS.privateKey,
): Buffer {
  const verity = Buffer.from(`hashes of ${version}`)
  const root = Buffer.from(`root of ${version}`.repeat(1000))
  const kernel = kernelImage(version, level)
  const part = (bytes: Buffer) => ({ bytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') })
  const manifest: Manifest = {
    product: 'limiquantix',
    version,
    architecture: 'x86-64',
    rootHash: 'ab'.repeat(32),
    parts: { verity: part(verity), root: part(root), kernel: part(kernel) },
    ...change,
  }
  return Buffer.concat([encodeHead(manifest, key), verity, root, kernel])
}
