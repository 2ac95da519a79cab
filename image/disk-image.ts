import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { program } from './qemu/program.ts'

/** The partitions of the disk image that build outputs use. */

/** GPT partition types (systemd-gpt-auto-generator(8)). */
export const TYPES = {
  esp: 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b',
  root: '4f68bce3-e8cd-4db1-96e7-fbcaf984b709',
  verity: '2c7357ed-ebd2-46d9-aec1-23d437ec2bf5',
} as const
export const SECTOR = 512

export interface Partition {
  /** First sector and number of sectors, of 512 bytes. */
  start: number
  size: number
  uuid: string
}

/** The image's partitions by role, from `sfdisk --json`. */
export function partitionsOf(json: string): Record<keyof typeof TYPES, Partition> {
  const { partitiontable } = JSON.parse(json) as { partitiontable: { partitions: (Partition & { type: string })[] } }
  const find = (role: keyof typeof TYPES) => {
    const found = partitiontable.partitions.find(({ type }) => type.toLowerCase() === TYPES[role])
    if (found === undefined) throw new Error(`the image has no ${role} partition`)
    return { start: found.start, size: found.size, uuid: found.uuid.toLowerCase() }
  }
  return { esp: find('esp'), root: find('root'), verity: find('verity') }
}

/** The version that mkosi gave to an image, from the name of its kernel. */
export async function imageVersionOf(image: string, esp: Partition): Promise<string> {
  const listing = await program('mdir', ['-b', '-i', `${image}@@${esp.start * SECTOR}`, '::/EFI/Linux'])
  const version = /limiquantix_(.+)\.efi/.exec(listing)?.[1]
  if (version === undefined) throw new Error(`${image} contains no LimiQuantix kernel`)
  return version
}

/** A range of bytes in a file. */
export interface Extent {
  path: string
  start: number
  bytes: number
}

export const readExtent = ({ path, start, bytes }: Extent) =>
  createReadStream(path, { start, end: start + bytes - 1, highWaterMark: 1024 * 1024 })

/** Appends parts of files to another one, one after the other. */
export async function appendTo(to: string, extents: readonly Extent[]): Promise<void> {
  for (const extent of extents) await pipeline(readExtent(extent), createWriteStream(to, { flags: 'a' }))
}

/** A whole file. */
export async function wholeFile(path: string): Promise<Extent> {
  return { path, start: 0, bytes: (await stat(path)).size }
}

/** SHA-256 of a file, in hexadecimal. */
export async function sha256(file: string): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file)) hash.update(chunk)
  return hash.digest('hex')
}
