import { BackupFileSystem } from './file.schema.ts'
import { shownName } from './names.rules.ts'

/** What the reader's VM reports. A crafted disk may have taken it over, so nothing in it is trusted. */

export interface Entry {
  name: Buffer
  type: 'folder' | 'file' | 'link' | 'special'
  sizeBytes: number
  modifiedAt: string | null
  linkTarget: Buffer
}

const MAX_FILE_SYSTEMS = 256
/** The year 10000. */
const MAX_SECONDS = 253_402_300_800
const NO_FILES = ['', 'swap', 'LVM2_member']
const PROBLEMS = new Map([
  ['crypto_LUKS', 'It is encrypted.'],
  ['BitLocker', 'It is encrypted.'],
  ['linux_raid_member', 'It is part of a RAID array.'],
])
const TYPES = new Map<string, Entry['type']>([
  ['d', 'folder'],
  ['f', 'file'],
  ['l', 'link'],
])
const EMPTY = Buffer.alloc(0)

/** Each field ends with NUL. An incomplete last record is dropped. */
function* recordsIn(output: Buffer, fields: number): Generator<Buffer[]> {
  let record: Buffer[] = []
  for (let at = 0, end = output.indexOf(0); end !== -1; at = end + 1, end = output.indexOf(0, at)) {
    if (record.push(output.subarray(at, end)) < fields) continue
    yield record
    record = []
  }
}

const countIn = (text: unknown): number => (/^\d{1,15}$/.test(String(text)) ? Number(String(text)) : 0)

export function parseEntries(output: Buffer, limit: number): Entry[] {
  const entryOf = ([type, size, time, name = EMPTY, linkTarget = EMPTY]: Buffer[]): Entry => {
    const seconds = Math.floor(Number(String(time)))
    const modifiedAt = seconds >= 0 && seconds < MAX_SECONDS ? new Date(seconds * 1000).toISOString() : null
    return { name, type: TYPES.get(String(type)) ?? 'special', sizeBytes: countIn(size), modifiedAt, linkTarget }
  }
  return recordsIn(output, 5).take(limit).map(entryOf).toArray()
}

/** The device mapper joins the names of group and volume with "-", and doubles those within them. */
const logicalVolume = (name: string) => name.replace(/--?/g, dashes => (dashes === '--' ? '-' : '/'))

/** The serial number of a disk is its position in `diskNames`. */
export function parseFileSystems(output: Buffer, diskNames: readonly string[]): BackupFileSystem[] {
  const found: BackupFileSystem[] = []
  for (const record of recordsIn(output, 8).take(MAX_FILE_SYSTEMS)) {
    const [id, serial, partition, volume, sectors, type = '', label, mounted] = record.map(field =>
      shownName(field.subarray(0, 200)),
    )
    const disk = diskNames[countIn(serial)]
    const name = volume
      ? `Logical volume ${logicalVolume(volume)}`
      : partition
        ? `${disk}, partition ${partition}`
        : disk
    const problem = mounted === 'yes' ? null : (PROBLEMS.get(type) ?? 'It is damaged, or of an unsupported type.')
    const parsed = BackupFileSystem.safeParse({ id, name, type, label, sizeBytes: countIn(sectors) * 512, problem })
    if (parsed.success && !NO_FILES.includes(type)) found.push(parsed.data)
  }
  return found
}
