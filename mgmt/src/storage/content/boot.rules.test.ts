import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { exec } from '../../system/exec.ts'
import { inspectBootFirmware } from './boot.rules.ts'
import { runInspection } from './inspection.ts'

const ESP = 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b'
const BIOS_BOOT = '21686148-6449-6e6f-744e-656564454649'
const LINUX = '0fc63daf-8483-4772-8e79-3d69d8477de4'
const START = 2048

const inspect = (disk: Buffer) =>
  runInspection(inspectBootFirmware(), async (position, length) => disk.subarray(position, position + length))

/** A disk with boot code and these partitions, each of a type. */
function mbr(types: number[], { code = 1 } = {}): Buffer {
  const disk = Buffer.alloc(2 * 1024 * 1024)
  disk[0] = code
  disk.writeUInt16BE(0x55aa, 510)
  for (const [index, type] of types.entries()) {
    disk[446 + index * 16 + 4] = type
    disk.writeUInt32LE(START, 446 + index * 16 + 8)
  }
  return disk
}

function gpt(types: string[], { code = 1, sectorBytes = 512 } = {}): Buffer {
  const disk = mbr([0xee], { code })
  disk.write('EFI PART', sectorBytes, 'latin1')
  disk.writeBigUInt64LE(2n, sectorBytes + 72)
  disk.writeUInt32LE(128, sectorBytes + 80)
  disk.writeUInt32LE(128, sectorBytes + 84)
  for (const [index, type] of types.entries()) {
    const bytes = Buffer.from(type.replaceAll('-', ''), 'hex')
    const mixed = [bytes.subarray(0, 4).reverse(), bytes.subarray(4, 6).reverse(), bytes.subarray(6, 8).reverse()]
    disk.set(Buffer.concat([...mixed, bytes.subarray(8)]), 2 * sectorBytes + index * 128)
    disk.writeBigUInt64LE(BigInt(START), 2 * sectorBytes + index * 128 + 32)
  }
  return disk
}

/** Puts a FAT16 file system with one directory into the disk. */
function withFat(disk: Buffer, at: number, directory: string): Buffer {
  disk.writeUInt16LE(512, at + 11)
  disk[at + 13] = 4
  disk.writeUInt16LE(1, at + 14)
  disk[at + 16] = 2
  disk.writeUInt16LE(8, at + 22)
  disk.write('FAT16   ', at + 54, 'latin1')
  disk.writeUInt16BE(0x55aa, at + 510)
  const root = at + 17 * 512
  disk.write(directory.padEnd(11), root, 'latin1')
  disk[root + 11] = 0x10
  return disk
}

describe('firmware that starts a disk', () => {
  it.each([
    ['an MBR and Linux', mbr([0x83]), ['bios']],
    ['an MBR with an EFI system partition', mbr([0x83, 0xef]), ['uefi', 'bios']],
    ['a GPT as cloud images have it', gpt([LINUX, BIOS_BOOT, ESP]), ['uefi', 'bios']],
    ['a GPT for UEFI alone, with code that leads nowhere', gpt([LINUX, ESP]), ['uefi']],
    ['a GPT with sectors of 4096 bytes', gpt([ESP], { sectorBytes: 4096, code: 0 }), ['uefi']],
    ['a GPT for BIOS alone', gpt([LINUX, BIOS_BOOT]), ['bios']],
    ['partitions and no code: a disk for data', mbr([0x83], { code: 0 }), []],
    ['nothing on it', Buffer.alloc(1024 * 1024), []],
    ['less than a sector', Buffer.alloc(10), []],
    ['a FAT partition for DOS', withFat(mbr([0x0c]), START * 512, 'DOS'), ['bios']],
    ['a FAT partition with a loader for UEFI', withFat(mbr([0x0c]), START * 512, 'EFI'), ['uefi', 'bios']],
    ['no partitions but FAT, with a loader for UEFI', withFat(mbr([]), 0, 'EFI'), ['uefi', 'bios']],
  ])('%s', async (_, disk, firmware) => {
    expect(await inspect(disk)).toEqual(firmware)
  })
})

it.each([
  ['gpt', ['uefi', 'BIOS boot', 'linux'], ['uefi', 'bios']],
  ['gpt', ['FreeBSD boot', 'linux'], ['bios']],
  ['gpt', ['uefi', 'linux'], ['uefi']],
  ['dos', ['uefi', 'linux'], ['uefi', 'bios']],
])('a %s table of sfdisk with the types %j boots with %j', async (label, types, firmware) => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-boot-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const path = join(directory, 'disk')
  await writeFile(path, Buffer.alloc(8 * 2 ** 20).fill(1, 0, 440))
  const input = [`label: ${label}`, ...types.map(type => `size=1MiB, type="${type}"`), ''].join('\n')
  await exec('sfdisk', ['--quiet', '--wipe=never', path], { input })
  const disk = await readFile(path)
  expect(await inspect(disk.fill(1, 0, 440))).toEqual(firmware)
})
