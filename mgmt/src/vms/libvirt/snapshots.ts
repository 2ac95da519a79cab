import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { el, writeXml } from '../../core/lib/xml.ts'
import { copy, makeDirectory, measure, modifiedAt, overwrite, remove, sync } from '../../system/files/files.ts'
import { allowMerge } from '../../system/libvirt/apparmor.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import * as disks from '../../system/libvirt/virsh-disks.ts'
import { cacheElement } from '../domain-xml/metadata-cache.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { withFiles, withFilters, withMedia, withVariables } from '../domain-xml/patch.ts'
import { withCurrentSetupCd } from '../domain-xml/setup-cd.ts'
import { diskType, sourceElement } from '../domain-xml/source.ts'
import { files } from '../domain-xml/spec.ts'
import { withKeptClusters, withoutStartTime, withPartition } from '../domain-xml/start.ts'
import { type OpenDisk, openDisks } from '../domain-xml/targets.ts'
import type { FirmwareFiles, VmDriver } from '../vm.driver.ts'
import { followJob, POLL_MS } from './block-job.ts'
import { chainOf, forgetCaches, withCaches } from './disk-caches.ts'
import { onOwnNodes } from './host-nodes.ts'
import { asApiError } from './messages.ts'

/** The part of the driver that snapshots use. */
export type SnapshotVerbs = Pick<
  VmDriver,
  'switchDisks' | 'endSnapshot' | 'restore' | 'mergeDisk' | 'saveFirmware' | 'firmwareVersion' | 'restoreFirmware'
>

/** A guest that is flushing its data for a snapshot may take that long. */
const END_MS = 60_000

const NO_AGENT = /[Gg]uest agent is not (responding|connected)|QEMU guest agent is not configured/

/** A disk without a `path` does not change. */
async function snapshotXml(next: readonly { target: string; path: string | undefined }[], memoryPath?: string) {
  const entries = next.map(async ({ target, path }) => {
    if (path === undefined) return el('disk', { name: target, snapshot: 'no' })
    const chain = await chainOf({ path, format: 'qcow2' })
    const driver = el('driver', { type: 'qcow2' }, cacheElement(chain[0], chain.length))
    return el('disk', { name: target, snapshot: 'external', type: diskType(path) }, driver, sourceElement(path))
  })
  const memory = memoryPath === undefined ? null : el('memory', { snapshot: 'external', file: memoryPath })
  return writeXml(el('domainsnapshot', {}, memory, el('disks', {}, ...(await Promise.all(entries)))))
}

export function libvirtSnapshots(virsh: Virsh): SnapshotVerbs {
  const open = async (id: string) => openDisks(await virsh.dumpXml(id, 'live'))

  /** After a change of Secure Boot, the next start creates new UEFI variables; those of a snapshot already match. */
  const keepVariables = async (id: string) => {
    const withNewVariables = withVariables(await virsh.dumpXml(id, 'inactive'))
    if (withNewVariables !== undefined) await virsh.define(withNewVariables)
  }

  return {
    async switchDisks(id, paths, { memoryPath, quiesce = false, signal }) {
      const current = await open(id)
      const next = current.map(({ target, files: [from = ''] }) => ({ target, path: paths.get(from) }))
      if (next.filter(({ path }) => path !== undefined).length < paths.size)
        throw new ApiError(
          'illegal_state',
          'The running VM uses different files for its disks. Shut it down and start it again.',
        )
      const xml = await snapshotXml(next, memoryPath)
      signal.throwIfAborted()
      const abort = () => void disks.abortMemory(virsh, id).catch(() => {})
      signal.addEventListener('abort', abort)
      try {
        await disks.switchFiles(virsh, id, xml, { hasMemory: memoryPath !== undefined, quiesce })
        if (xml.includes('<metadata_cache')) await forgetCaches(virsh, id)
      } catch (error) {
        signal.throwIfAborted()
        if (!NO_AGENT.test(String(error))) throw asApiError(error)
        throw new ApiError('illegal_state', 'The guest agent is not responding. Take the snapshot without it.', {
          cause: error,
        })
      } finally {
        signal.removeEventListener('abort', abort)
      }
    },

    async endSnapshot(id) {
      const deadline = Date.now() + END_MS
      while (await disks.isSaving(virsh, id)) {
        if (Date.now() > deadline) throw new ApiError('unavailable', 'libvirt is still taking a snapshot of this VM.')
        await disks.abortMemory(virsh, id).catch(() => {})
        await delay(POLL_MS)
      }
    },

    async restore(id, memoryPath) {
      const defined = await virsh.dumpXml(id, 'inactive')
      const { hardware, name } = parseDomain(defined)
      try {
        const saved = withCurrentSetupCd(await disks.savedXml(virsh, memoryPath), defined)
        // libvirt only loads memory into a domain of the same name. The next start gives it its current name again.
        const { name: former } = parseDomain(saved)
        if (former !== name) await virsh.rename(id, former)
        const current = withFilters(withFiles(withPartition(saved, hardware.partition), hardware.disks), hardware.nics)
        // The image that the guest had inserted may have been deleted since.
        const inserted = withMedia(current, hardware, { ejects: true })
        const running = await withCaches(withoutStartTime(withKeptClusters(inserted)))
        await onOwnNodes(id, running, xml => disks.restoreMemory(virsh, memoryPath, xml))
        await keepVariables(id)
      } catch (error) {
        throw asApiError(error)
      }
    },

    async mergeDisk(id, { upper, lower, onMoved }, task) {
      const find = async () => {
        const disk = (await open(id)).find(each => each.files.includes(lower))
        if (disk === undefined) throw new Error(`the running VM does not use ${lower}`)
        return disk
      }
      const isDone = ({ files }: OpenDisk) => !files.includes(upper)
      const disk = await find()
      const isActive = disk.files[0] === upper
      if (!isDone(disk) && (await disks.jobOf(virsh, id, disk.target)) === undefined) {
        await allowMerge(id, lower)
        await disks.startMerge(virsh, id, { target: disk.target, upper, lower, isActive })
      }
      const abort = async ({ target }: OpenDisk) => await disks.endJob(virsh, id, target, '--abort').catch(() => {})
      const failure =
        'The files could not be merged. The pool may be full: free up space, then delete the snapshot again.'
      await followJob(virsh, id, { first: disk, find, isDone, abort, failure, onMoved }, task)
      await forgetCaches(virsh, id)
    },

    async saveFirmware(id, to) {
      for (const [from, file] of firmwareFiles(id, to)) {
        await remove(file)
        if ((await measure(from)) === undefined) continue
        await copy(from, file)
        await sync(file)
      }
    },

    async firmwareVersion(id) {
      return (await Promise.all([files.uefiVariables(id), files.tpmState(id)].map(modifiedAt))).join()
    },

    async restoreFirmware(id, from) {
      for (const [to, file] of firmwareFiles(id, from)) {
        if ((await measure(file)) === undefined) continue
        if (file === from.tpm) await makeTpmDirectory(dirname(to))
        await overwrite(file, to)
        if (file === from.variables) await keepVariables(id)
      }
    },
  }
}

/**
 * As libvirt creates it for a VM that starts for the first time. libvirt then changes the owner of the files to the
 * user of the TPM.
 */
export async function makeTpmDirectory(path: string): Promise<void> {
  await makeDirectory(dirname(path), 0o711)
  await makeDirectory(path, 0o700)
}

const firmwareFiles = (id: string, { variables, tpm }: FirmwareFiles): [string, string][] => [
  [files.uefiVariables(id), variables],
  ...(tpm === undefined ? [] : [[files.tpmState(id), tpm] satisfies [string, string]]),
]
