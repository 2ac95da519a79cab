import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { exec } from '../../system/exec.ts'
import { isoWith, tar } from '../../testing/files.ts'
import { diskDescriptor, esxiDisk, vmx } from '../../testing/vmware.ts'
import { inspectFile } from './content.rules.ts'
import { runInspection } from './inspection.ts'

/** Inspects a file in which only these bytes are not 0. */
const inspect = (bytes: Buffer, sizeBytes = bytes.length) =>
  runInspection(inspectFile(sizeBytes), async (position, length) => {
    const part = Buffer.alloc(Math.max(0, Math.min(length, sizeBytes - position)))
    bytes.copy(part, 0, Math.min(position, bytes.length))
    return part
  })

const dir = mkdtempSync(join(tmpdir(), 'lqx-content-'))
afterAll(() => rmSync(dir, { recursive: true }))
const hasQemuImg = await exec('qemu-img', ['--version']).then(
  () => true,
  () => false,
)

describe.runIf(hasQemuImg)('files created by qemu-img', () => {
  const make = async (name: string, ...args: string[]) => {
    const path = join(dir, name)
    await exec('qemu-img', ['create', '-q', ...args, path, '8M'])
    return readFileSync(path)
  }

  it('accepts qcow2 of both versions with its size', async () => {
    const virtualSizeBytes = 8 * 1024 * 1024
    const fine = { kind: 'disk', format: 'qcow2', virtualSizeBytes, refersToOtherFiles: false, isDirty: false }
    expect(await inspect(await make('v3.qcow2', '-f', 'qcow2'))).toEqual(fine)
    expect(await inspect(await make('v2.qcow2', '-f', 'qcow2', '-o', 'compat=0.10'))).toEqual(fine)
  })

  it('detects that a qcow2 file needs other files', async () => {
    writeFileSync(join(dir, 'base.raw'), '')
    truncateSync(join(dir, 'base.raw'), 1024 * 1024)
    const backed = await make('backed.qcow2', '-f', 'qcow2', '-F', 'raw', '-b', join(dir, 'base.raw'))
    expect(await inspect(backed)).toMatchObject({ format: 'qcow2', refersToOtherFiles: true })
    const data = await make('split.qcow2', '-f', 'qcow2', '-o', `data_file=${join(dir, 'data.raw')}`)
    expect(await inspect(data)).toMatchObject({ format: 'qcow2', refersToOtherFiles: true })
  })

  it.each([
    ['vmdk', 'vmdk', []],
    ['vmdk', 'vmdk', ['-o', 'subformat=streamOptimized']],
    ['vdi', 'vdi', []],
    ['vhdx', 'vhdx', []],
    ['vpc', 'vhd', []],
    ['vpc', 'vhd', ['-o', 'subformat=fixed']],
  ])('takes %s to convert it', async (driver, format, options) => {
    expect(await inspect(await make(`y.${driver}`, '-f', driver, ...options))).toEqual({ kind: 'disk', format })
  })

  it('rejects disks of other products that need more files', async () => {
    const vmdk = await make('base.vmdk', '-f', 'vmdk')
    const spaced = Buffer.from(vmdk)
    spaced.write('parentCID = ffffffff\n#', vmdk.indexOf('parentCID='))
    expect(await inspect(spaced)).toEqual({ kind: 'disk', format: 'vmdk' })
    const snapshot = await make('snapshot.vmdk', '-f', 'vmdk', '-F', 'vmdk', '-b', join(dir, 'base.vmdk'))
    expect(await inspect(snapshot)).toEqual({ kind: 'other', refusal: expect.stringContaining('snapshot') })
    // Without a capacity, QEMU opens the files that its text names.
    vmdk.writeBigUInt64LE(0n, 12)
    expect(await inspect(vmdk)).toEqual({ kind: 'other', refusal: expect.stringContaining('one part') })
    const vdi = await make('short.vdi', '-f', 'vdi', '-o', 'static=on')
    expect(await inspect(vdi.subarray(0, -4096))).toEqual({
      kind: 'other',
      refusal: expect.stringContaining('truncated'),
    })
    const vhd = await make('differencing.vhd', '-f', 'vpc')
    vhd.writeUInt32BE(4, 60)
    expect(await inspect(vhd)).toEqual({ kind: 'other', refusal: expect.stringContaining('snapshot') })
  })

  it('names one part of a split VMDK', async () => {
    await make('split.vmdk', '-f', 'vmdk', '-o', 'subformat=twoGbMaxExtentSparse')
    expect(await inspect(readFileSync(join(dir, 'split-s001.vmdk')))).toMatchObject({
      refusal: expect.stringContaining('split VMware disk'),
    })
  })

  it('names a VHDX that has a parent as a snapshot', async () => {
    const disk = await make('child.vhdx', '-f', 'vhdx')
    const metadata = disk.indexOf('metadata')
    // The file parameters are the first item that qemu-img writes.
    disk.writeUInt32LE(2, metadata + disk.readUInt32LE(metadata + 48) + 4)
    expect(await inspect(disk)).toMatchObject({ refusal: expect.stringContaining('(VHDX) is a snapshot') })
  })

  it('refuses a snapshot of VirtualBox, which looks like a whole VMDK to QEMU', async () => {
    const disk = await make('virtualbox.vmdk', '-f', 'vmdk')
    const end = disk.indexOf(0, 512)
    disk.write('ddb.uuid.parent="00000000-0000-0000-0000-000000000000"\n', end)
    expect(await inspect(disk)).toEqual({ kind: 'disk', format: 'vmdk' })
    disk.write('ddb.uuid.parent="2ebfd8e9', end)
    expect(await inspect(disk)).toMatchObject({ refusal: expect.stringContaining('VirtualBox disk is a snapshot') })
  })

  it('names a VHDX with 4096-byte sectors', async () => {
    const disk = await make('large-sectors.vhdx', '-f', 'vhdx')
    const item = disk.indexOf(Buffer.from('1dbf41816fa90947', 'hex'))
    disk.writeUInt32LE(4096, disk.indexOf('metadata') + disk.readUInt32LE(item + 16))
    expect(await inspect(disk)).toMatchObject({ refusal: expect.stringContaining('4096-byte sectors') })
  })

  it.each([
    ['qed', 'QED', []],
    ['qcow', 'version 1', []],
  ])('names %s and says what to do', async (format, word, options) => {
    const seen = await inspect(await make(`x.${format}`, '-f', format, ...options))
    expect(seen).toMatchObject({ kind: 'foreign-disk', refusal: expect.stringMatching(`${word}.*qemu-img convert`) })
  })
})

describe('qcow2', () => {
  const qcow2 = (change: (head: Buffer) => void) => {
    const head = Buffer.alloc(512)
    head.write('QFI\xfb', 0, 'latin1')
    head.writeUInt32BE(3, 4)
    head.writeBigUInt64BE(1_048_576n, 24)
    change(head)
    return inspect(head)
  }

  it.each([
    ['an impossible size', (h: Buffer) => h.writeBigUInt64BE(2n ** 60n, 24)],
    ['no size', (h: Buffer) => h.writeBigUInt64BE(0n, 24)],
    ['encryption', (h: Buffer) => h.writeUInt32BE(2, 32)],
    ['the corrupt mark', (h: Buffer) => h.writeBigUInt64BE(2n, 72)],
    ['an unknown feature', (h: Buffer) => h.writeBigUInt64BE(1n << 40n, 72)],
    ['an unknown version', (h: Buffer) => h.writeUInt32BE(9, 4)],
  ])('with %s is refused', async (_, change) => {
    expect(await qcow2(change)).toHaveProperty('refusal')
  })

  it('is rejected when its header is truncated', async () => {
    expect(await inspect(Buffer.from('QFI\xfb\0\0\0\x03', 'latin1'))).toHaveProperty('refusal')
    expect(await inspect(Buffer.from('QFI\xfb', 'latin1'))).toHaveProperty('refusal')
  })

  it('reports that its reference counts are outdated', async () => {
    expect(await qcow2(h => h.writeBigUInt64BE(1n, 72))).toMatchObject({ kind: 'disk', isDirty: true })
  })
})

describe('other files', () => {
  const begins = (mark: string) => Buffer.from(mark.padEnd(1024, '\0'), 'latin1')

  it.each([
    ['an OVA', tar({ 'appliance.ovf': '<Envelope/>', 'disk1.vmdk': 'KDMV' }), 'ova', 'OVA'],
    ['an OVA whose description comes later', tar({ 'a.mf': 'x'.repeat(700), 'a.ovf': '' }), 'ova', 'OVA'],
    ['a tar archive', tar({ 'disk.raw': 'x' }), 'archive', 'tar'],
    ['a XenServer export', tar({ 'ova.xml': '', 'Ref:1/0': '' }), 'other', 'as VHD and upload that'],
    ['a packed VMware folder', tar({ 'web/web.vmx': '' }), 'ova', 'Import VM'],
    ['a VMX file', Buffer.from(vmx()), 'other', 'configuration of a VMware VM'],
    ['a VMX file of whole sectors', begins(vmx()), 'other', 'configuration of a VMware VM'],
    ['a VirtualBox configuration', Buffer.from('<?xml version="1.0"?>\n<VirtualBox/>'), 'other', 'as OVA'],
    ['a Proxmox configuration', Buffer.from('boot: order=scsi0\ncores: 2\n'), 'other', 'vzdump'],
    ['the configuration of a container', Buffer.from('memory: 512\nrootfs: local:1\n'), 'other', 'container'],
    ['a Hyper-V configuration', begins('\x14\x20\x28\x01'), 'other', 'checkpoints'],
    ['a XenServer export in the oldest tar format', begins('ova.xml\0'), 'other', 'XVA'],
    ['a log', Buffer.from('Log for VMware ESX\n'), 'other', 'text file'],
    ['a Proxmox backup', begins('VMA\0\0\0\0\x01'), 'proxmox-backup', 'Import VM'],
    ['a snapshot of ESXi 6.5', begins('\xbe\xba\xfe\xca\0\0\0\0\x01\0\0\0\x02'), 'other', 'snapshot'],
    ['the firmware settings of a VMware VM', begins('MRVN'), 'other', 'not its disk'],
    ['a ZIP archive', begins('PK\x03\x04'), 'archive', 'Extract'],
    ['a login page', begins('\n<!DOCTYPE html><title>Log in'), 'other', 'web page'],
    ['an OVF without its disks', begins('<?xml version="1.0"?>\n<ovf:Envelope'), 'other', 'OVF'],
    ['an update of this product', begins('LQXUPDATE1\n'), 'other', 'update'],
    ['something that is cut off', Buffer.alloc(4097), 'other', 'truncated'],
    ['nothing', Buffer.alloc(0), 'other', 'empty'],
  ])('%s is refused by its name', async (_, bytes, kind, word) => {
    expect(await inspect(bytes)).toEqual({ kind, refusal: expect.stringContaining(word) })
  })

  it('advises on a VMDK descriptor by what it describes', async () => {
    const adviceOn = async (text = '') => ((await inspect(Buffer.from(text))) as { refusal: string }).refusal
    const files = esxiDisk('web', Buffer.alloc(4096), { content: Buffer.alloc(4096), format: 'seSparse' })
    expect(await adviceOn(String(files['web.vmdk']))).toMatch(/"web-flat.vmdk" instead only if the VM has no snapshots/)
    const others = {
      snapshot: `\uFEFF${files['web-000001.vmdk']}`,
      'other files': diskDescriptor('twoGbMaxExtentFlat', '1', ['RW 8 FLAT "a" 0', 'RW 8 FLAT "b" 0']),
      vSAN: diskDescriptor('vmfs', '1', ['RW 8 VMFS "vsan://52a1/7f3c"']),
      'raw device mapping': diskDescriptor('vmfsRawDeviceMap', '1', ['RW 8 VMFSRDM "web-rdm.vmdk"']),
    }
    for (const [words, text] of Object.entries(others)) {
      expect(await adviceOn(text)).toContain(words)
      expect(await adviceOn(text)).not.toMatch(/upload/i)
    }
  })

  it('reports how a file is compressed', async () => {
    expect(await inspect(begins('\x1f\x8b'))).toEqual({ kind: 'compressed', tool: 'gzip' })
  })

  it('accepts whole sectors without a known signature as raw, and reports whether their content is known', async () => {
    expect(await inspect(Buffer.alloc(4096))).toEqual({ kind: 'disk', format: 'raw', isKnown: false })
    const ext4 = Buffer.alloc(4096)
    ext4.writeUInt16LE(0xef53, 1080)
    expect(await inspect(ext4)).toMatchObject({ isKnown: true })
  })

  it('accepts a partitioned disk that ends within a sector, unless a whole partition is missing', async () => {
    const mbr = Buffer.alloc(512)
    mbr.writeUInt16BE(0x55aa, 510)
    mbr[446 + 4] = 0x83
    mbr.writeUInt32LE(2048, 446 + 8)
    expect(await inspect(mbr, 2 ** 21 + 297)).toEqual({
      kind: 'disk',
      format: 'raw',
      isKnown: true,
      needsPadding: true,
    })
    expect(await inspect(mbr, 2 ** 19 + 297)).toMatchObject({ refusal: expect.stringContaining('truncated') })
  })

  it('does not follow an endless archive', async () => {
    let asked = 0
    const [header] = [tar({ x: '' }).subarray(0, 512)]
    await runInspection(inspectFile(2 ** 40), async () => {
      asked += 1
      return header
    })
    expect(asked).toBeLessThan(5000)
  })
})

describe('a CD', () => {
  it('is detected by its file system, with its label and the firmware that boots it', async () => {
    expect(await inspect(isoWith({ label: 'cidata' }))).toEqual({ kind: 'iso', label: 'cidata', bootFirmware: [] })
    const both = isoWith({ label: 'Debian 13.1.0 amd64 n', boots: ['bios', 'uefi'] })
    expect(await inspect(both)).toEqual({ kind: 'iso', label: 'Debian 13.1.0 amd64 n', bootFirmware: ['bios', 'uefi'] })
    expect(await inspect(isoWith({ label: 'old', boots: ['bios'] }))).toMatchObject({ bootFirmware: ['bios'] })
    const udf = Buffer.alloc(40 * 2048)
    udf.write('\0NSR02', 17 * 2048, 'latin1')
    expect(await inspect(udf)).toMatchObject({ kind: 'iso', label: '' })
  })

  it('is not detected where an ISO was on a disk before it was partitioned', async () => {
    const bytes = isoWith({ label: 'installer' })
    const sizeBytes = 2 ** 30
    expect(await inspect(bytes, sizeBytes)).toMatchObject({ kind: 'iso' })
    bytes.writeUInt16BE(0x55aa, 510)
    bytes[446 + 4] = 0x83
    bytes.writeUInt32LE(2048, 446 + 8)
    expect(await inspect(bytes, sizeBytes)).toEqual({ kind: 'disk', format: 'raw', isKnown: true })
    expect(await inspect(bytes)).toMatchObject({ kind: 'iso' })
  })
})
