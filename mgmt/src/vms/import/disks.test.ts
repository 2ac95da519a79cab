import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { afterAll, describe, expect, it } from 'vitest'
import { createDirPool } from '../../storage/driver/pool.driver.dir.ts'
import type { PoolDriver } from '../../storage/storage.driver.ts'
import { exec } from '../../system/exec.ts'
import { tar } from '../../testing/files.ts'
import { importUpload, manifestOf, upload } from '../../testing/imports.ts'
import { disk, file, ovf } from '../../testing/ovf.ts'
import { vma, vmaParts } from '../../testing/vma.ts'
import { testVms } from '../../testing/vms.ts'

/** The content of imported disks, with the real pool and qemu-img. */

const dir = mkdtempSync(join(tmpdir(), 'lqx-import-'))
afterAll(() => rmSync(dir, { recursive: true }))
const hasTools = await Promise.all(['qemu-img', 'bsdcat'].map(tool => exec(tool, ['--version']))).then(
  () => true,
  () => false,
)

/** Imports an archive; `disks` are the sectors of each volume, `uploads` the files that are left. */
async function imported(archive: Buffer) {
  const made: { pool?: PoolDriver } = {}
  await using t = await testVms({
    makePool(root) {
      made.pool = createDirPool({ root, requireMount: false })
      return made.pool
    },
  })
  const { ended, vmId } = await importUpload(t, await upload(t, archive))
  const disks: Buffer[] = []
  for (const { volumeId } of ended.error === null ? t.service.get(vmId).vm.config.disks : []) {
    const { path } = await t.storage.volumeForVm(volumeId)
    await exec('qemu-img', ['convert', '-f', 'qcow2', '-O', 'raw', path, join(dir, 'back')])
    disks.push(readFileSync(join(dir, 'back')))
  }
  return { error: ended.error?.message, disks, uploads: await made.pool?.listUploadIds() }
}

async function expectDisks(archive: Buffer, ...expected: Buffer[]) {
  const { error, disks, uploads } = await imported(archive)
  expect([error, uploads]).toEqual([undefined, []])
  expect(disks.map(({ length }) => length)).toEqual(expected.map(({ length }) => length))
  expect(disks.every((each, index) => expected[index]?.equals(each))).toBe(true)
}

describe.runIf(hasTools)('an OVA', async () => {
  const sectors = Buffer.concat([randomBytes(100_000), Buffer.alloc(2 ** 20 - 100_000)])
  writeFileSync(join(dir, 'raw'), sectors)
  await exec('qemu-img', [
    'convert',
    '-f',
    'raw',
    '-O',
    'vmdk',
    '-o',
    'subformat=streamOptimized',
    join(dir, 'raw'),
    join(dir, 'vmdk'),
  ])
  const vmdk = readFileSync(join(dir, 'vmdk'))
  const described = (name: string, attributes = '') => ({ 'vm.ovf': ovf({ files: [file('f1', name, attributes)] }) })

  it('with a compressed disk in chunks, and a manifest for each chunk and the whole', async () => {
    const packed = gzipSync(vmdk)
    const chunks = { 'd.gz.000000001': packed.subarray(70_001), 'd.gz.000000000': packed.subarray(0, 70_001) }
    const descriptor = described('d.gz', `ovf:compression="gzip" ovf:chunkSize="70001" ovf:size="${packed.length}"`)
    await expectDisks(tar({ ...descriptor, 'vm.mf': manifestOf({ ...chunks, 'd.gz': packed }), ...chunks }), sectors)
  })

  it('that is compressed as a whole, with its OVF at the end', async () => {
    await expectDisks(gzipSync(tar({ d: vmdk, ...described('d', 'ovf:compression="identity"') })), sectors)
  })

  it('has the capacity that it declares for a disk, unless that is only rounded up', async () => {
    const declaring = (mib: number, content: Buffer) =>
      tar({ 'vm.ovf': ovf({ disks: [disk('d1', 'ovf:fileRef="f1"', mib)] }), 'disk.vmdk': content })
    await expectDisks(declaring(2, vmdk), Buffer.concat([sectors, Buffer.alloc(2 ** 20)]))
    await expectDisks(declaring(1, sectors.subarray(0, 512_512)), sectors.subarray(0, 512_512))
  })
})

describe.runIf(hasTools)('a Proxmox backup', () => {
  const config = 'name: pve\nscsi0: a:b,size=5M\nscsi1: a:c,size=1M\nefidisk0: a:d,size=128K\n'
  // Data that ends within a block, a hole, and a last cluster that is incomplete.
  const system = Buffer.concat([randomBytes(70_000), Buffer.alloc(5 * 2 ** 20 - 70_000), randomBytes(4608)])
  // A guest may write the header of any format to its disk.
  const data = Buffer.concat([Buffer.from('QFI\xfb\0\0\0\x03', 'latin1'), Buffer.alloc(2 ** 20 - 8)])
  const disks = {
    'drive-efidisk0': randomBytes(131_072),
    'drive-scsi0': system,
    'drive-scsi1': data,
    vmstate: randomBytes(4096),
  }

  it.each([
    ['.vma', (plain: Buffer) => plain],
    ['.vma.zst', zstdCompressSync],
    ['.vma.gz', gzipSync],
  ])('%s has the exact content of each disk', async (_, compress) => {
    await expectDisks(compress(vma(config, disks)), system, data)
  })

  const [header = Buffer.alloc(0), first = header, ...rest] = vmaParts(config, disks)
  const flipped = (part: Buffer, at: number) => Buffer.from(part).fill(part.readUInt8(at) ^ 1, at, at + 1)
  it.each([
    ['that ends after an extent', [header, first], 'truncated'],
    ['that ends within an extent', [header, first.subarray(0, 9000)], 'truncated'],
    ['with a damaged extent header', [header, flipped(first, 47), ...rest], 'damaged'],
    ['with a damaged header', [flipped(header, 100), first, ...rest], 'damaged'],
  ])('%s is refused, and leaves no file', async (_, parts, reason) => {
    expect(await imported(Buffer.concat(parts))).toEqual({
      error: expect.stringContaining(reason),
      disks: [],
      uploads: [],
    })
  })
})
