import { createHash, randomBytes } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { decodeVmdkStream } from '../../../vmware/vsphere/vmdk-stream.ts'
import { exec } from '../../exec.ts'
import { decrypted } from '../../files/temporary-cipher.ts'
import { packVmdk } from './pack.ts'

const [KIB, MIB] = [2 ** 10, 2 ** 20]
const { signal: never } = new AbortController()

async function packed(directory: string, sizeBytes: number, writes: readonly string[]) {
  const [path, target] = [join(directory, 'disk.qcow2'), join(directory, 'disk.vmdk')]
  await writeFile(join(directory, 'random'), randomBytes(MIB))
  await exec('qemu-img', ['create', '-f', 'qcow2', '-o', 'extended_l2=on', path, String(sizeBytes)])
  const commands = writes.flatMap(each => ['-c', `write ${each.replace('RANDOM', `-s ${directory}/random`)}`])
  if (writes.length > 0) await exec('qemu-io', ['-f', 'qcow2', ...commands, path])
  const stored = join(directory, 'encrypted')
  const { sha256, key } = await packVmdk({ path, format: 'qcow2' }, stored, () => {}, never, 3)
  expect((await readFile(stored)).includes('createType')).toBe(false)
  const readFrom = (start: number) => buffer(decrypted(createReadStream(stored, { start }), key, start))
  const bytes = await readFrom(0)
  expect(bytes.includes('createType')).toBe(true)
  expect((await readFrom(517)).equals(bytes.subarray(517))).toBe(true)
  await writeFile(target, bytes)
  expect(sha256).toBe(createHash('sha256').update(bytes).digest('hex'))
  await exec('qemu-img', ['compare', '-f', 'qcow2', '-F', 'vmdk', path, target], { timeoutMs: 120_000 })
  return { target, length: bytes.length }
}

test('a VMDK file has the content of its disk, also for a reader that takes it as a stream', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-vmdk-'))
  const sizeBytes = 200 * MIB + 1536
  const acrossTables = 'RANDOM 31M 2M'
  const writes = ['-P 1 4k 2k', '-P 2 12k 2k', acrossTables, '-P 0 40M 1M', '-P 3 100M 20M', '-P 4 200M 1536']
  const { target, length } = await packed(directory.path, sizeBytes, writes)
  expect(length).toBeLessThan(2.5 * MIB)
  let dataBytes = 0
  for await (const { data } of decodeVmdkStream(createReadStream(target), sizeBytes)) dataBytes += data.length
  expect(dataBytes).toBe(64 * KIB + 22 * MIB + 1536)
}, 120_000)

test('an empty disk has no tables', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-vmdk-'))
  expect((await packed(directory.path, 2 ** 36, [])).length).toBeLessThan(80 * KIB)
}, 120_000)
