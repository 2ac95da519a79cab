import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { inspectJoinedDisks } from '../../../../installer/execute/serving.ts'
import { lengthOf } from '../../system/disks/extents.ts'
import { listLuksDisks } from '../../system/disks/lsblk.luks.ts'
import * as luks from '../../system/disks/luks.change.ts'
import { readLuks } from '../../system/disks/luks.ts'
import { probeAgain } from '../../system/disks/probe-again.ts'
import { isReachable } from '../../system/disks/reachable.ts'
import { hasItsDisks } from '../../system/disks/stack.sysfs.ts'
import { waitForUdev } from '../../system/disks/udevadm.ts'
import { wipe } from '../../system/disks/wipefs.ts'
import { isSame, linkTarget, makeDirectory, move, remove, unfinished } from '../../system/files/files.ts'
import { isSeenByOthers } from '../disks/transport.rules.ts'
import { oncePerSize } from '../types/disk-growth.ts'
import type { EncryptionDriver, LuksDisk } from './encryption.driver.ts'

/** The header takes 16 MiB: a disk that exceeds its device by less than this has not grown. */
const NOT_LARGER_BYTES = 32 * 1024 ** 2

const nameOf = ({ uuid }: LuksDisk) => `lqx-${uuid}`
const deviceOf = (disk: LuksDisk) => `/dev/mapper/${nameOf(disk)}`
const linkOf = ({ uuid }: LuksDisk) => `/dev/disk/by-uuid/${uuid}`
const exists = async (link: string) => (await linkTarget(link)) !== undefined

/** This machine, with cryptsetup. `headers` is the directory for copies of headers. */
export function createLinuxEncryption(headers: string): EncryptionDriver {
  const whenResized = oncePerSize()
  return {
    disks: async () => (await inspectJoinedDisks()).disks,
    list: listLuksDisks,
    deviceOf,

    async isPartitionEncrypted(name) {
      const [used, unlocked] = [`/dev/limiquantix/${name}`, `/dev/mapper/${name}`]
      return (await exists(used)) && (await exists(unlocked)) && (await isSame(used, unlocked))
    },

    async format({ path, sectorBytes }, label, passphrase) {
      const uuid = randomUUID()
      try {
        await luks.format(path, { uuid, label, sectorBytes }, passphrase)
      } finally {
        await waitForUdev()
      }
      return { path, uuid, label, isUnlocked: false }
    },

    unlock: (disk, secret, slot) => luks.unlock(disk.path, nameOf(disk), secret, slot),
    isStale: async disk => !disk.isUnlocked && (await exists(deviceOf(disk))),

    async lock(disk, when) {
      if (await exists(deviceOf(disk))) await (when === 'now' ? luks.lock : luks.lockLater)(nameOf(disk))
    },

    isConnected: disk => hasItsDisks(deviceOf(disk)),
    hasHeader: disk => exists(linkOf(disk)),

    grow: disk =>
      whenResized(linkOf(disk), async sizeBytes => {
        // Only when it is necessary: the device is suspended meanwhile, and its pool waits.
        if (sizeBytes - (await lengthOf(deviceOf(disk))) > NOT_LARGER_BYTES) await luks.resize(nameOf(disk))
      }),

    slots: async ({ path }) => (await readLuks(path))?.slots.map(({ slot }) => slot) ?? [],
    slotOf: ({ path }, secret) => luks.slotOf(path, secret),
    addKey: ({ path }, passphrase, key) => luks.addKey(path, passphrase, key),
    removeKey: ({ path }, slot) => luks.removeKey(path, slot),

    async rereadSanDisks() {
      const unused = (await inspectJoinedDisks()).disks.filter(disk => isSeenByOthers(disk) && !disk.holders.length)
      for (const { path } of unused) if (await isReachable(path)) await probeAgain([path])
      await waitForUdev()
    },

    async saveHeader({ path }, poolId) {
      const file = join(headers, poolId)
      await makeDirectory(headers, 0o700)
      await remove(unfinished(file))
      await luks.saveHeader(path, unfinished(file))
      await move(unfinished(file), file)
    },
    removeHeader: poolId => remove(join(headers, poolId)),

    async erase({ path }) {
      await luks.eraseKeys(path)
      await wipe([path])
    },
  }
}
