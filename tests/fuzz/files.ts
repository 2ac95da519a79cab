import { createHash } from 'node:crypto'
import { ApiError } from '../../mgmt/src/core/api/errors.ts'
import type { Parser } from '../../mgmt/src/core/parsers/parser.ts'
import { piecesOfVma } from '../../mgmt/src/storage/archive/vma.ts'
import { inspectBacking } from '../../mgmt/src/storage/content/backing.rules.ts'
import { runInspection } from '../../mgmt/src/storage/content/inspection.ts'
import { inspections } from '../../mgmt/src/storage/content/inspections.parser.ts'
import { QCOW_MARK } from '../../mgmt/src/storage/content/qcow2.rules.ts'
import { tarHeader } from '../../mgmt/src/storage/content/tar.write.rules.ts'
import { isoWith, partitioned, tar } from '../../mgmt/src/testing/files.ts'
import { ovf } from '../../mgmt/src/testing/ovf.ts'
import { vmaParts } from '../../mgmt/src/testing/vma.ts'
import { diskDescriptor, esxiDisk, seSparse, vmfsSparse, vmx } from '../../mgmt/src/testing/vmware.ts'
import { PROXMOX_CONFIG, previews } from './descriptors.ts'
import { accepts, checked, type Target } from './target.ts'

/** Version 3, with clusters of 64 KiB, for a disk of 1 GiB. */
function qcow2Header(): Buffer {
  const header = Buffer.alloc(64 * 1024)
  header.write(QCOW_MARK, 'latin1')
  for (const [offset, value] of [
    [4, 3],
    [20, 16],
    [28, 2 ** 30],
    [96, 4],
    [100, 104],
  ] as const)
    header.writeUInt32BE(value, offset)
  return header
}

/** The parsers of uploaded files: archives, ISOs, and the headers and tables of disk images. */

const readerOf = (file: Buffer) => async (position: number, length: number) =>
  file.subarray(position, position + length)

const inspect = <Input, Result>(file: Buffer, inspection: Parser<Input, Result>, input: Input) =>
  checked(inspection, input, readerOf(file))

async function isUsableUpload(file: Buffer): Promise<boolean> {
  const sizeBytes = file.length
  const content = await inspect(file, inspections.content, sizeBytes)
  const reason = await inspect(file, inspections.whyUnusableDisk, { sizeBytes })
  await inspect(file, inspections.cd, undefined)
  await inspect(file, inspections.bootFirmware, undefined)
  await inspect(file, inspections.sparseFault, sizeBytes)
  await runInspection(inspectBacking(), readerOf(file))
  if ('format' in content && content.format === 'qcow2') await inspect(file, inspections.endsWithinData, sizeBytes)
  return !('refusal' in content) && reason === undefined
}

async function isExportedVm(file: Buffer): Promise<boolean> {
  await inspect(file, inspections.content, file.length)
  await inspect(file, inspections.tar, undefined)
  await inspect(file, inspections.exportedVm, undefined)
  const descriptor = await inspect(file, inspections.exportedVm, file.length)
  return !('refusal' in descriptor) && (await previews(descriptor))
}

const BEFORE = Buffer.alloc(16 * 1024)
const AFTER = Buffer.alloc(BEFORE.length).fill(1, 4096, 4608)

/** A VMDK of one file, with its descriptor in sector 1, its directory in 3, one table in 4, and one grain in 8. */
function hostedSparse(): Buffer {
  const file = Buffer.alloc(16 * 512)
  file.write('KDMV')
  for (const [at, value] of Object.entries({
    4: 1,
    12: 32,
    20: 8,
    28: 1,
    36: 2,
    44: 512,
    56: 3,
    64: 8,
    1536: 4,
    2048: 8,
  }))
    file.writeUInt32LE(value, Number(at))
  file.write(diskDescriptor('monolithicSparse', '0a0a0000', ['RW 32 SPARSE "disk.vmdk"']), 512)
  return file
}

function withMarks(sizeBytes: number, marks: Record<number, string>): Buffer {
  const file = Buffer.alloc(sizeBytes)
  for (const [at, mark] of Object.entries(marks)) file.write(mark, Number(at), 'latin1')
  return file
}

const VHD = withMarks(2048, { 0: 'conectix', 54: '\x02', 63: '\x03' })
const VDI = withMarks(2048, { 64: '\x7f\x10\xda\xbe', 76: '\x01', 345: '\x02', 361: '\x02', 377: '\x02', 388: '\x01' })
const VHDX = withMarks(196 * 1024, {
  0: 'vhdxfile',
  1056: '\x37\x67\xa1\xca\x36\xfa\x43\x4d',
  1073: '\x01',
  196624: '\x06\xa2\x7c\x8b\x90\x47\x9a\x4b',
  196641: '\x04',
})

const VMA_UUID = Buffer.alloc(16, 7)

function reseal(header: Buffer, at: number): void {
  if (header.length < at + 16) return
  VMA_UUID.copy(header, 8)
  createHash('md5')
    .update(header.fill(0, at, at + 16))
    .digest()
    .copy(header, at)
}

/** Corrects the checksums of a backup, so that changes reach the code behind them. */
function resealed(backup: Buffer): Buffer {
  if (backup.length >= 60) reseal(backup.subarray(0, backup.readUInt32BE(56)), 32)
  for (let at = backup.indexOf('VMAE'); at !== -1; at = backup.indexOf('VMAE', at + 1))
    reseal(backup.subarray(at, at + 512), 24)
  return backup
}

const vma: Target = {
  kind: 'binary',
  samples: [resealed(Buffer.concat(vmaParts(PROXMOX_CONFIG, { 'drive-scsi0': AFTER, 'drive-scsi1': BEFORE })))],
  async parse(input, random) {
    const backup = random.oneIn(10) ? input : resealed(input)
    const header = await inspect(backup, inspections.vma, undefined)
    if (!(await isExportedVm(backup)) || header === undefined) return false
    return await accepts(ApiError, async () => {
      for await (const { file, position, bytes } of piecesOfVma(readerOf(backup), header, header.devices)) {
        const end = position + bytes.length
        if (!Number.isSafeInteger(end) || end > (header.devices[file]?.sizeBytes ?? 0))
          throw new Error(`a write of ${bytes.length} bytes at ${position}`)
      }
    })
  },
}

export const fileTargets: Record<string, Target> = {
  tar: {
    kind: 'binary',
    samples: [
      tar({ 'vm.ovf': ovf(), 'disk.vmdk': hostedSparse() }),
      tar({ 'web.vmx': vmx(), ...esxiDisk('web', BEFORE, { content: AFTER, format: 'vmfsSparse' }) }),
      Buffer.concat([tarHeader(`${'long-'.repeat(30)}name.log`, 0), tar({ 'vm.ovf': ovf() })]),
    ],
    parse: isExportedVm,
  },
  vma,
  iso: {
    kind: 'binary',
    samples: [isoWith({ label: 'Data' }), isoWith({ label: 'Setup', boots: ['bios', 'uefi'] })],
    parse: isUsableUpload,
  },
  disk: {
    kind: 'binary',
    samples: [
      ...[partitioned(64 * 1024), partitioned(64 * 1024, { gpt: 512 }), qcow2Header()],
      ...[hostedSparse(), vmfsSparse(BEFORE, AFTER), seSparse(BEFORE, AFTER), VHD, VDI, VHDX],
    ],
    parse: isUsableUpload,
  },
}
