import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import * as luks from '../disks/luks.change.ts'
import * as files from '../files/files.ts'

/** LUKS2 on the logical volume of an OSD. `/usr/lib/limiquantix/ceph` unlocks it by the same names. */

const KEYS = '/var/lib/ceph/keys'
const nameOf = (uuid: string) => `osd-${uuid}`
const deviceOf = (uuid: string) => `/dev/mapper/${nameOf(uuid)}`

/** Returns the unlocked device. */
export async function encryptDisk(uuid: string, volume: string): Promise<string> {
  const key = randomBytes(32).toString('hex')
  await files.makeDirectory(KEYS, 0o700)
  await files.replaceFile(join(KEYS, uuid), key, 0o600)
  // BlueStore writes in blocks of this size.
  await luks.format(volume, { uuid, label: 'lqx-osd', sectorBytes: 4096, isRandom: true }, key)
  if (!(await luks.unlock(volume, nameOf(uuid), key))) throw new Error(`${volume} does not accept its key`)
  return deviceOf(uuid)
}

/** Does nothing to a disk that is locked, or not encrypted. */
export async function lockDisk(uuid: string): Promise<void> {
  if ((await files.linkTarget(deviceOf(uuid))) !== undefined) await luks.lock(nameOf(uuid))
}

/** Without its key, nothing on the disk can be read again. */
export const removeKey = (uuid: string): Promise<void> => files.remove(join(KEYS, uuid))
