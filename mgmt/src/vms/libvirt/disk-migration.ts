import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { el, writeXml } from '../../core/lib/xml.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import * as disks from '../../system/libvirt/virsh-disks.ts'
import { setCaches } from '../domain-xml/metadata-cache.ts'
import { diskType, sourceElement } from '../domain-xml/source.ts'
import { type OpenDisk, openDisks } from '../domain-xml/targets.ts'
import type { VmDriver } from '../vm.driver.ts'
import { followJob, POLL_MS } from './block-job.ts'
import { chainOf, forgetCaches } from './disk-caches.ts'
import { asApiError } from './messages.ts'

/** An aborted job ends with its last writes; when the storage does not respond, the service does not wait for that. */
const ABORT_POLLS = 40

async function targetXml({ path, format }: DiskFile): Promise<string> {
  const disk = el('disk', { type: diskType(path) }, el('driver', { type: format }), sourceElement(path))
  return writeXml(setCaches(disk, await chainOf({ path, format })))
}

/** The part of the driver that moves disks of running VMs. */
export function libvirtMoves(virsh: Virsh): Pick<VmDriver, 'moveDisk' | 'usedFiles'> {
  const open = async (id: string) => openDisks((await virsh.findXml(id, 'live')) ?? '<domain/>')

  return {
    async usedFiles(id) {
      return (await open(id)).flatMap(({ files: [current, ...below], mirror }) => [
        ...(current === undefined ? [] : [{ path: current, isCurrent: true }]),
        ...[...below, ...(mirror === undefined ? [] : [mirror])].map(path => ({ path, isCurrent: false })),
      ])
    },

    async moveDisk(id, { from, to, bytesPerSecond, onReady, onMoved }, task) {
      const find = async () => {
        const all = await open(id)
        const disk =
          all.find(({ files: [current], mirror }) => [current, mirror].includes(to.path)) ??
          all.find(({ files: [current] }) => current === from)
        if (disk !== undefined) return disk
        throw new ApiError(
          'illegal_state',
          'The running VM uses a different file for this disk. Shut it down and start it again.',
        )
      }
      const abort = async ({ target }: OpenDisk) => {
        await disks.endJob(virsh, id, target, '--abort', '--async').catch(() => {})
        for (let poll = 0; poll < ABORT_POLLS && (await find()).mirror !== undefined; poll++) await delay(POLL_MS)
      }

      const isDone = ({ files: [current] }: OpenDisk) => current === to.path

      const disk = await find()
      if (isDone(disk)) return await onMoved()
      if (disk.mirror !== to.path) {
        task.signal.throwIfAborted()
        await disks.startCopy(virsh, id, disk.target, await targetXml(to), bytesPerSecond).catch(error => {
          throw asApiError(error)
        })
      }
      const failure =
        'The copy failed: the volume could not be read, or the other pool could not be written to. Check both pools, then try again.'
      await followJob(virsh, id, { first: disk, find, isDone, abort, failure, onReady, onMoved }, task)
      await forgetCaches(virsh, id)
    },
  }
}
