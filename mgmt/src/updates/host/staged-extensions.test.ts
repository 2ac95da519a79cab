import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { encodeExtensionHead } from '../../host/extensions/extension-file.schema.ts'
import { KEYS } from '../../testing/update-bundle.ts'
import { extensionsIn } from './staged-extensions.ts'

/** Superblock of dm-verity for two blocks of data. */
function hashes(): Buffer {
  const head = Buffer.alloc(512)
  head.write('verity\0\0')
  head.write('sha256', 32)
  head.writeUInt32LE(4096, 64)
  head.writeUInt32LE(4096, 68)
  head.writeBigUInt64LE(2n, 72)
  return head
}

it('finds the extension after the root file system', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'staged-'))
  const [root, verity] = [join(dir, 'root'), join(dir, 'verity')]
  const head = encodeExtensionHead({ name: 'ceph', version: '1.1', bytes: 1, sha256: '0'.repeat(64) }, KEYS.privateKey)
  const fileSystem = Buffer.alloc(8192, 'root')
  try {
    await writeFile(verity, hashes())
    await writeFile(root, fileSystem)
    expect(await extensionsIn(root, verity)).toEqual([])
    await writeFile(root, Buffer.concat([fileSystem, head, Buffer.from('x')]))
    expect(await extensionsIn(root, verity)).toEqual(['ceph'])
  } finally {
    await rm(dir, { recursive: true })
  }
})
