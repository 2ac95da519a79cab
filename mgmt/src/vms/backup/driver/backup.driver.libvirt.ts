import { join } from 'node:path'
import type { DiskSource } from '../../../backups/repository.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import { isCheckpoint, layersWithChanges, storesBitmaps } from '../../../storage/tracking/checkpoint.rules.ts'
import * as bitmaps from '../../../system/disks/qemu-img.bitmaps.ts'
import type { NbdServer } from '../../../system/disks/qemu-nbd.ts'
import { isNoSpace, listNames, removeTree } from '../../../system/files/files.ts'
import { makeForQemu } from '../../../system/libvirt/unix-sockets.ts'
import type { Virsh } from '../../../system/libvirt/virsh.ts'
import * as jobs from '../../../system/libvirt/virsh-backup.ts'
import { isNotRunning } from '../../../system/libvirt/virsh-error.ts'
import { monitor } from '../../../system/libvirt/virsh-monitor.ts'
import { asApiError } from '../../libvirt/messages.ts'
import type { BackupDisk, BackupDriver, CaptureRequest } from './backup.driver.ts'
import { attachedDisk, backupXml, CHANGES, checkpointXml, mirrorNode, scratchNode } from './backup-xml.ts'
import { changesOfDisks } from './changes.ts'
import { serveClosedDisk } from './closed-disk.ts'
import { beginViews, endViews, lastingViews, type Monitor, viewName } from './direct-views.ts'
import { dirtyRanges } from './dirty-ranges.ts'
import { linkedDisks } from './linked-disks.ts'
import { scratchIsFull, watchScratch } from './scratch.ts'

/** Each has a directory for each captured VM, named like its AppArmor profile (share/limiquantix/apparmor/guest). */
const SOCKETS = '/run/limiquantix/backup'
const SCRATCH = '/srv/local/backup-scratch'
const PROFILE = 'libvirt-'
const directoryOf = (root: string, vmId: string) => join(root, PROFILE + vmId)

const POLL_MS = 50
const END_MS = 60_000

interface Inspected extends BackupDisk {
  /** The name of the disk in the domain, while QEMU has it open. */
  target: string | undefined
  top: bitmaps.TrackedLayer
  /** Top first. */
  chain: bitmaps.TrackedLayer[]
  /** The files with the changes since the earlier checkpoint; none when the whole disk has to be read. */
  changed: bitmaps.TrackedLayer[]
}
const isOpen = (disk: Inspected): disk is Inspected & { target: string } => disk.target !== undefined

/** The names under which the changes of a disk that is tracked in memory are exported. */
const transientExport = ({ name }: BackupDisk, { checkpoint }: CaptureRequest, suffix = CHANGES) => ({
  exportName: `${name}-${suffix}`,
  bitmap: `${checkpoint}-${suffix}`,
})

function sourceOf(vmId: string, disk: Inspected, request: CaptureRequest): DiskSource {
  const { name, top, changed } = disk
  const socket = join(directoryOf(SOCKETS, vmId), isOpen(disk) ? 'nbd' : name)
  const whole = { name, exportName: name, socket, sizeBytes: top.sizeBytes }
  if (changed.length === 0) return whole
  if (!storesBitmaps(disk) && !request.isFrequent) return { ...whole, ...transientExport(disk, request) }
  return { ...whole, bitmap: isOpen(disk) ? CHANGES : request.since?.name }
}

/** What `release` has to stop in this process. */
interface Session {
  servers: NbdServer[]
  isFrequent?: boolean | undefined
  stopWatching?: () => void
}

const unlessOff = <T>(work: Promise<T>) =>
  work.catch(error => (isNotRunning(error) ? undefined : Promise.reject(error)))

const scratchOf = (vmId: string, name: string) => join(directoryOf(SCRATCH, vmId), `${name}.qcow2`)

const explained = (error: unknown): never => {
  throw asApiError(error)
}

/** libvirt's pull mode for the disks that QEMU has open, and qemu-nbd for the others (adr/0065). */
export function libvirtBackups(virsh: Virsh): BackupDriver {
  const sessions = new Map<string, Session>()
  const inTurn = inTurnsByKey()
  const monitorOf =
    (vmId: string): Monitor =>
    (command, given) =>
      monitor(virsh, vmId, command, given, END_MS)

  const inspect = async (vmId: string, disks: readonly BackupDisk[], since?: CaptureRequest['since']) => {
    const xml = await virsh.findXml(vmId, 'live')
    const attached = disks.map(disk => attachedDisk(xml, disk))
    const nodes = attached.some(Boolean) ? await jobs.blockNodes(virsh, vmId) : []
    const nodeOf = (index: string) => {
      const named = (role: string) => nodes.find(({ name }) => name === `libvirt-${index}-${role}`)
      // A raw file has no format node.
      const node = named('format') ?? named('storage')
      if (node === undefined) throw new Error(`QEMU has no block node for the file ${index}`)
      return node
    }
    const all: Inspected[] = []
    for (const [at, disk] of disks.entries()) {
      const chain = attached[at]?.indexes.map(nodeOf) ?? (await bitmaps.storedLayers(disk.file))
      const [top] = chain
      if (top === undefined) throw new Error(`${disk.file.path} cannot be read`)
      const size = attached[at] || storesBitmaps(disk) ? since?.sizes[disk.name] : undefined
      const changed = since && size !== undefined ? layersWithChanges(chain, since.name, size) : []
      all.push({ ...disk, target: attached[at]?.target, top, chain, changed })
    }
    return all
  }

  const serveClosed = (vmId: string, disk: Inspected, request: CaptureRequest) =>
    serveClosedDisk(disk.file, sourceOf(vmId, disk, request), {
      changed: disk.changed,
      checkpoint: request.checkpoint,
    })

  const exportBitmap = async (
    vmId: string,
    disk: Inspected & { target: string },
    { layers, name }: { layers: bitmaps.TrackedLayer[]; name: string },
    { exportName, bitmap }: ReturnType<typeof transientExport>,
    view?: string,
  ) =>
    await jobs.exportWithBitmaps(virsh, vmId, {
      node: view ?? scratchNode(await jobs.describeBackup(virsh, vmId), disk.target),
      name: exportName,
      bitmaps: layers.map(layer => ({ node: layer.name, name })),
      copy: { node: disk.top.name, name: bitmap },
    })

  const beginJob = async (vmId: string, disks: (Inspected & { target: string })[], request: CaptureRequest) => {
    const { since, checkpoint, around } = request
    const targetsOf = (which: (disk: Inspected) => boolean) => disks.filter(which).map(({ target }) => target)
    const [incremental, tracked] = [
      targetsOf(disk => storesBitmaps(disk) && disk.changed.length > 0),
      targetsOf(storesBitmaps),
    ]
    if (since && incremental.length > 0)
      await jobs.redefineCheckpoint(virsh, vmId, checkpointXml(since.name, incremental))
    const exported = disks.map(({ target, name }) => ({
      target,
      exportName: name,
      scratch: scratchOf(vmId, name),
      since: incremental.includes(target) ? since?.name : undefined,
    }))
    const xml = backupXml(join(directoryOf(SOCKETS, vmId), 'nbd'), exported)
    const next = tracked.length > 0 ? checkpointXml(checkpoint, tracked) : undefined
    // Not atomic: the new bitmap begins before the capture and the old one is copied after it, so neither misses a write.
    const transient = disks.filter(disk => !storesBitmaps(disk))
    for (const { top } of transient) await jobs.addTransientBitmap(virsh, vmId, top.name, checkpoint)
    await request.prepare()
    await around(() => jobs.beginBackup(virsh, vmId, xml, next))
    for (const disk of transient) {
      if (since === undefined || disk.changed.length === 0) continue
      await exportBitmap(vmId, disk, { layers: disk.changed, name: since.name }, transientExport(disk, request))
    }
  }

  const beginDirectly = async (vmId: string, disks: Inspected[], request: CaptureRequest) => {
    const { since, checkpoint } = request
    // Before the pools take their snapshots, for `writesSincePrepare`.
    for (const disk of disks)
      if (!storesBitmaps(disk)) await jobs.addTransientBitmap(virsh, vmId, disk.top.name, checkpoint)
    await request.prepare()
    const views = disks.map(disk => ({
      exportName: disk.name,
      node: disk.top.name,
      sizeBytes: disk.top.sizeBytes,
      scratch: scratchOf(vmId, disk.name),
      isEncrypted: request.isEncrypted === true,
      changes: since ? disk.changed.map(layer => ({ node: layer.name, name: since.name })) : [],
      newBitmap: storesBitmaps(disk) ? { name: checkpoint, persistent: true } : undefined,
    }))
    await inTurn(vmId, () =>
      beginViews(monitorOf(vmId), views, join(directoryOf(SOCKETS, vmId), 'nbd'), request.around),
    )
  }

  const endDirectly = (vmId: string) => inTurn(vmId, () => unlessOff(endViews(monitorOf(vmId))))

  const endJob = async (vmId: string) => {
    if (!(await jobs.isBackingUp(virsh, vmId))) return
    // The job may be ending already.
    const cause = await jobs.abortBackup(virsh, vmId).catch((error: unknown) => error)
    if (await pollUntil(async () => !(await jobs.isBackingUp(virsh, vmId)), { everyMs: POLL_MS, forMs: END_MS })) return
    throw new ApiError('unavailable', 'The hypervisor has not ended the backup of this VM.', { cause })
  }

  const idsIn = async (root: string) => (await listNames(root)).map(name => name.slice(PROFILE.length))

  const release = async (vmId: string) => {
    const session = sessions.get(vmId)
    await Promise.all(session?.servers.map(server => server.stop()) ?? [])
    if ((await idsIn(SCRATCH)).includes(vmId))
      await virsh.unlessGone(vmId, async () => {
        if (session?.isFrequent) return await endDirectly(vmId)
        if ((await virsh.active()).some(({ id }) => id === vmId)) {
          // A service that was killed may have left either kind.
          if (session === undefined) await endDirectly(vmId)
          await endJob(vmId)
        }
        // libvirt's records of checkpoints do not follow a VM to other files or hosts, so none are kept.
        for (const name of await jobs.checkpointNames(virsh, vmId))
          if (isCheckpoint(name)) await jobs.undefineCheckpoint(virsh, vmId, name)
      })
    session?.stopWatching?.()
    sessions.delete(vmId)
    for (const root of [SOCKETS, SCRATCH]) await removeTree(directoryOf(root, vmId))
  }

  const capture: BackupDriver['capture'] = async (vmId, wanted, asked) => {
    // libvirt would derive the key of each scratch file for seconds, while the guest is frozen.
    const request = asked.isEncrypted ? { ...asked, isFrequent: true } : asked
    await release(vmId)
    const disks = await inspect(vmId, wanted, request.since)
    const open = disks.filter(isOpen)
    const { isFrequent } = request
    const [begin, end] = isFrequent ? [beginDirectly, endDirectly] : [beginJob, endJob]
    const isLasting = async () =>
      isFrequent
        ? (await unlessOff(lastingViews(monitorOf(vmId))))?.length === open.length
        : await jobs.isBackingUp(virsh, vmId)
    const session: Session = { servers: [], isFrequent }
    const givenUp = new AbortController()
    sessions.set(vmId, session)
    await makeForQemu(directoryOf(SOCKETS, vmId))
    for (const disk of disks) if (!isOpen(disk)) session.servers.push(await serveClosed(vmId, disk, request))
    if (open.length > 0) {
      if (await jobs.isBackingUp(virsh, vmId))
        throw new ApiError('locked', 'Another tool is backing up this VM. Try again when it has finished.')
      await makeForQemu(directoryOf(SCRATCH, vmId)).catch(error => {
        throw isNoSpace(error) ? scratchIsFull() : error
      })
      session.stopWatching = await watchScratch(SCRATCH, error => {
        givenUp.abort(error)
        // At once, because the reader may be waiting for its target. `release` reports a failure.
        end(vmId).catch(() => {})
      })
      await begin(vmId, open, request)
    } else await request.prepare()
    return {
      sources: disks.map(disk => sourceOf(vmId, disk, request)),
      signal: givenUp.signal,
      async writesSincePrepare(name) {
        const disk = open.find(each => each.name === name)
        if (disk === undefined) return []
        const names = transientExport(disk, request, 'late')
        await exportBitmap(
          vmId,
          disk,
          { layers: [disk.top], name: request.checkpoint },
          names,
          isFrequent ? viewName(open.indexOf(disk)) : undefined,
        )
        return await dirtyRanges({ ...sourceOf(vmId, disk, request), ...names })
      },
      async verify() {
        const hasJob = open.length === 0 || (await isLasting().catch(explained))
        givenUp.signal.throwIfAborted()
        if (!hasJob || !session.servers.every(server => server.isRunning()))
          throw new ApiError('unavailable', 'The hypervisor ended the backup early. Run it again.')
      },
    }
  }

  return {
    ...linkedDisks(virsh),
    ...changesOfDisks,
    capture: (...what) => capture(...what).catch(explained),
    async changesSince(vmId, wanted, since) {
      const disks = await inspect(vmId, wanted, since).catch(explained)
      if (disks.some(({ changed }) => changed.length === 0)) return 'unknown'
      const all = disks.flatMap(({ changed }) => changed.flatMap(layer => layer.bitmaps))
      return all.every(({ name, isEmpty }) => name !== since.name || isEmpty) ? 'none' : 'some'
    },
    release: vmId => release(vmId).catch(explained),
    captured: async () => [...new Set([...(await idsIn(SOCKETS)), ...(await idsIn(SCRATCH))])],
    async trackCopy(vmId, { path }, checkpoint) {
      const node = mirrorNode(await virsh.findXml(vmId, 'live'), path)
      if (node === undefined) await bitmaps.addBitmap(path, checkpoint)
      else await jobs.addPersistentBitmap(virsh, vmId, node, checkpoint)
    },
    async storedChanges(vmId, { name, file }, { name: bitmap, sizeBytes }) {
      const changed = layersWithChanges(await bitmaps.storedLayers(file), bitmap, sizeBytes)
      if (changed.length === 0) return undefined
      const source = { name, exportName: name, socket: join(directoryOf(SOCKETS, vmId), name), sizeBytes, bitmap }
      await release(vmId)
      try {
        await makeForQemu(directoryOf(SOCKETS, vmId))
        sessions.set(vmId, { servers: [await serveClosedDisk(file, source, { changed, checkpoint: undefined })] })
        return await dirtyRanges(source)
      } finally {
        await release(vmId)
      }
    },
    async gatherChanges(vmId, disk, since) {
      const [found] = (await inspect(vmId, [disk], since)).filter(isOpen)
      const [top, ...below] = found?.changed.map(layer => ({ node: layer.name, name: since.name })) ?? []
      if (top && below.length > 0) await jobs.mergeOpenBitmaps(virsh, vmId, top, below)
      return top !== undefined
    },
    async abandonAboveRaw(vmId, disk) {
      const [found] = (await inspect(vmId, [disk])).filter(isOpen)
      const [raw, overlay] = found?.chain.toReversed() ?? []
      if (raw === undefined || overlay === undefined) return []
      const names = overlay.bitmaps.map(({ name }) => name).filter(isCheckpoint)
      // libvirt would fail to store them in the raw file, and lose track of the merge. It skips those that are broken below.
      for (const name of names)
        if (!raw.bitmaps.some(each => each.name === name))
          await jobs.addDisabledBitmap(virsh, vmId, { node: raw.name, name })
      return names
    },
    async keepCheckpoints(vmId, disks, names) {
      for (const disk of await inspect(vmId, disks)) {
        for (const { name } of disk.top.bitmaps) {
          if (!isCheckpoint(name) || names.includes(name)) continue
          if (isOpen(disk)) await jobs.removeOpenBitmap(virsh, vmId, disk.top.name, name)
          else if (storesBitmaps(disk)) await bitmaps.removeBitmap(disk.file.path, name)
        }
      }
    },
  }
}
