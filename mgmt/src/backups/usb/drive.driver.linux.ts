import { basename, join } from 'node:path'
import { inspectJoinedDisks } from '../../../../installer/execute/serving.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import { fileSystemOn } from '../../system/disks/lsblk.ts'
import { stopArray } from '../../system/disks/md.ts'
import { makeXfs } from '../../system/disks/mkfs.ts'
import { detachDisk } from '../../system/disks/scsi.ts'
import { waitForUdev } from '../../system/disks/udevadm.ts'
import { wipe } from '../../system/disks/wipefs.ts'
import { linkTarget, listNames, removeIfEmpty } from '../../system/files/files.ts'
import { workersUse } from '../../system/systemd/backup-unit.ts'
import { mountAt, mountedFrom, unmountAt } from '../../system/systemd/mount-unit.ts'
import { runOutside } from '../../system/systemd/run-outside.ts'
import type { DriveDriver } from './drive.driver.ts'

const ROOT = '/run/limiquantix-pools'
const PREFIX = 'usb-'
const LABEL = 'lqx-backup'
const OPTIONS = ['noatime', 'nosuid', 'nodev', 'noexec']
/** Writing the cache to a slow drive, or replaying its journal. */
const SLOW_MS = 600_000

const pathOf = (drive: string) => join(ROOT, PREFIX + drive)
const deviceOf = (drive: string) => linkTarget(join('/dev/disk/by-uuid', drive))

/** After errors the file system shuts down, and reads nothing. */
const responds = (path: string) => succeeds(listNames(path))

async function mount(drive: string): Promise<string> {
  const [path, device] = [pathOf(drive), await deviceOf(drive)]
  if (device === undefined) throw new ApiError('unavailable', 'The USB drive is not connected. Plug it in.')
  const from = await mountedFrom(path)
  if (from === device && (await responds(path))) return path
  // The drive was pulled out, and is back.
  if (from !== undefined) await unmountAt(path)
  await mountAt(path, device, { type: 'xfs', options: OPTIONS, timeoutMs: SLOW_MS }).catch(cause => {
    throw new ApiError('unavailable', 'The USB drive cannot be mounted. Plug it in again, or replace it.', { cause })
  })
  return path
}

async function eject(drive: string): Promise<void> {
  const [path, device] = [pathOf(drive), await deviceOf(drive)]
  if (device === undefined) return
  if (await workersUse(path))
    throw new ApiError('in_use', 'The USB drive is in use. Wait for its tasks, and close its open backups.')
  if ((await mountedFrom(path)) !== undefined) {
    // Unmounting does not wait for the data. A file system that has shut down has none to write.
    if (await responds(path)) await runOutside('sync', ['--file-system', path], { timeoutMs: SLOW_MS })
    await unmountAt(path)
  }
  await detachDisk(basename(device))
  await waitForUdev()
}

export function createLinuxDrives(): DriveDriver {
  const inTurn = inTurns()
  return {
    async disks() {
      const disks = (await inspectJoinedDisks()).disks.filter(({ transport }) => transport === 'usb')
      return await Array.fromAsync(disks, async disk => {
        const found = disk.content === 'xfs' ? await fileSystemOn(disk.path) : undefined
        return { disk, drive: found?.label === LABEL ? found.uuid : null }
      })
    },
    async format({ path, partitions, holders }, drive, signal) {
      for (const array of holders) await stopArray(array.path)
      await wipe([...partitions.map(each => each.path), path])
      await makeXfs(path, LABEL, drive, signal)
    },
    isConnected: async drive => (await deviceOf(drive)) !== undefined,
    mount: drive => inTurn(() => mount(drive)),
    eject: drive => inTurn(() => eject(drive)),
    keepOnly: drives =>
      inTurn(async () => {
        for (const name of await listNames(ROOT)) {
          if (!name.startsWith(PREFIX) || drives.includes(name.slice(PREFIX.length))) continue
          await unmountAt(join(ROOT, name))
          await removeIfEmpty(join(ROOT, name))
        }
      }),
  }
}
