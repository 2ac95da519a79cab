import { ApiError } from '../../../core/api/errors.ts'
import { rebase, renameBase } from '../../../system/disks/qemu-img.layers.ts'
import { info } from '../../../system/disks/qemu-img.ts'
import { sync } from '../../../system/files/files.ts'
import type { Virsh } from '../../../system/libvirt/virsh.ts'
import { startPull } from '../../../system/libvirt/virsh-backup.ts'
import { jobOf } from '../../../system/libvirt/virsh-disks.ts'
import { followJob } from '../../libvirt/block-job.ts'
import { asApiError } from '../../libvirt/messages.ts'
import { startDomain } from '../../libvirt/start.ts'
import type { BackupDisk, BackupDriver } from './backup.driver.ts'
import { attachedDisk, withExports } from './backup-xml.ts'

const isLinked = async ({ file }: BackupDisk) => (await info(file.path, file.format)).refersToOtherFiles

/** Disks that read from a backup until it has been copied into them. */
export function linkedDisks(virsh: Virsh): Pick<BackupDriver, 'link' | 'startLinked' | 'pull'> {
  return {
    async link(disks, socket) {
      for (const { name, file } of disks) {
        // In the header, so that no tool can take the file for a complete disk. Storage does not follow such a name.
        const nbd = { driver: 'nbd', server: { type: 'unix', path: socket }, export: name }
        await renameBase(file.path, { path: `json:${JSON.stringify({ file: nbd })}`, format: 'raw' })
        await sync(file.path)
      }
    },

    async startLinked(vmId, disks, socket) {
      const linked: BackupDisk[] = []
      for (const disk of disks) if (await isLinked(disk)) linked.push(disk)
      try {
        await startDomain(virsh, vmId, xml => withExports(xml, linked, socket))
      } catch (error) {
        throw asApiError(error)
      }
    },

    async pull(vmId, disk, task) {
      const attached = async () => attachedDisk(await virsh.findXml(vmId, 'live'), disk)
      if ((await attached()) === undefined) {
        if (await isLinked(disk)) await rebase(disk.file.path, undefined, done => task.progress(done, 100), task.signal)
        return await sync(disk.file.path)
      }
      const find = async () => {
        const found = await attached()
        if (found === undefined) throw new ApiError('illegal_state', 'The VM has stopped.')
        return { target: found.target, files: found.indexes, mirror: undefined, hasCaughtUp: false }
      }
      const isDone = ({ files }: { files: string[] }) => files.length === 1
      const first = await find()
      if (isDone(first)) return
      if ((await jobOf(virsh, vmId, first.target)) === undefined) await startPull(virsh, vmId, first.target)
      const failure = 'The source of a disk cannot be read, or the pool is full.'
      // The job continues while the service restarts, and needs no pivot.
      const nothing = async () => {}
      await followJob(virsh, vmId, { first, find, isDone, failure, abort: nothing, onMoved: nothing }, task)
    },
  }
}
