import { attribute, type El, el, elements, find, parseXml, put, writeXml } from '../../../core/lib/xml.ts'
import { pathOf } from '../../domain-xml/source.ts'
import { alias, aliasOf } from '../../domain-xml/spec.ts'
import type { BackupDisk } from './backup.driver.ts'

/** The name under which a running VM exports the changes of a disk. */
export const CHANGES = 'changes'

/** A guest's reads wait this long for an NBD server that restarts, before the VM is paused. */
const RECONNECT_SECONDS = 120

const deviceOf = (root: El, { id, file }: BackupDisk): El | undefined =>
  elements(find(root, 'devices'), 'disk').find(each => aliasOf(each) === alias.disk(id) || pathOf(each) === file.path)

export interface AttachedDisk {
  target: string
  /** libvirt's numbers of its files, top first. */
  indexes: string[]
}

/** Undefined unless the domain is on, and has the disk. */
export function attachedDisk(liveXml: string | undefined, disk: BackupDisk): AttachedDisk | undefined {
  const root = liveXml === undefined ? undefined : parseXml(liveXml)
  const device = root?.attributes.id === undefined ? undefined : deviceOf(root, disk)
  if (device === undefined) return undefined
  const indexes = [attribute(find(device, 'source'), 'index') ?? '']
  for (let at = find(device, 'backingStore'); at?.attributes.index !== undefined; at = find(at, 'backingStore'))
    indexes.push(at.attributes.index)
  return { target: attribute(find(device, 'target'), 'dev') ?? '', indexes }
}

/** The block node of the qcow2 file that a disk is being copied to. */
export function mirrorNode(liveXml: string | undefined, path: string): string | undefined {
  const disks = liveXml === undefined ? [] : elements(find(parseXml(liveXml), 'devices'), 'disk')
  const mirror = disks.map(disk => find(disk, 'mirror')).find(each => pathOf(each) === path)
  return mirror && `libvirt-${attribute(find(mirror, 'source'), 'index')}-format`
}

export interface ExportedDisk {
  target: string
  exportName: string
  scratch: string
  /** The checkpoint whose changes are exported. */
  since: string | undefined
}

export function backupXml(socket: string, disks: readonly ExportedDisk[]): string {
  const entries = disks.map(({ target, exportName, scratch, since }) => {
    const mode = since && { backupmode: 'incremental', incremental: since, exportbitmap: CHANGES }
    const attributes = { name: target, backup: 'yes', type: 'file', exportname: exportName, ...mode }
    return el('disk', attributes, el('scratch', { file: scratch }))
  })
  const server = el('server', { transport: 'unix', socket })
  return writeXml(el('domainbackup', { mode: 'pull' }, server, el('disks', {}, ...entries)))
}

/** The block node that has the content of a disk at the beginning of the backup that `jobXml` describes. */
export function scratchNode(jobXml: string, target: string): string {
  const disk = elements(find(parseXml(jobXml), 'disks'), 'disk').find(each => attribute(each, 'name') === target)
  return `libvirt-${attribute(disk, 'index')}-format`
}

/** libvirt ignores the time of a new checkpoint, and requires any for one that is redefined. */
export function checkpointXml(name: string, targets: readonly string[]): string {
  const disks = targets.map(target => el('disk', { name: target, checkpoint: 'bitmap', bitmap: name }))
  const children = [el('name', {}, name), el('creationTime', {}, '1'), el('disks', {}, ...disks)]
  return writeXml(el('domaincheckpoint', {}, ...children))
}

/** States the NBD exports that back these disks: libvirt would find them in their files, but not reconnect to them. */
export function withExports(xml: string, disks: readonly BackupDisk[], socket: string): string {
  const root = parseXml(xml)
  for (const disk of disks) {
    const device = deviceOf(root, disk)
    if (device === undefined) throw new Error(`the definition lacks the disk ${disk.id}`)
    const server = [el('host', { transport: 'unix', socket }), el('reconnect', { delay: RECONNECT_SECONDS })]
    const source = el('source', { protocol: 'nbd', name: disk.name }, ...server)
    put(device, el('backingStore', { type: 'network' }, el('format', { type: 'raw' }), source, el('backingStore')))
  }
  return writeXml(root)
}
