import { z } from 'zod'
import type { TrackedLayer } from '../disks/qemu-img.bitmaps.ts'
import type { Virsh } from './virsh.ts'
import { isNotRunning } from './virsh-error.ts'
import { monitor } from './virsh-monitor.ts'

/** virsh commands for backups of a running domain. */

/** QEMU under emulation is slow, and flushes the disks first. */
const SLOW = { timeoutMs: 120_000 }
const OpenBitmap = z.object({
  name: z.string().default(''),
  count: z.number(),
  recording: z.boolean(),
  inconsistent: z.boolean().default(false),
})
const Nodes = z.array(
  z.object({
    'node-name': z.string(),
    image: z.object({ 'virtual-size': z.number() }),
    'dirty-bitmaps': z.array(OpenBitmap).default([]),
  }),
)

/** All block nodes of QEMU. libvirt has no call that lists bitmaps. */
export async function blockNodes(virsh: Virsh, domain: string): Promise<TrackedLayer[]> {
  return Nodes.parse(await monitor(virsh, domain, 'query-named-block-nodes', { flat: true })).map(node => ({
    name: node['node-name'],
    sizeBytes: node.image['virtual-size'],
    bitmaps: node['dirty-bitmaps'].map(each => ({
      name: each.name,
      isIntact: each.recording && !each.inconsistent,
      isEmpty: each.count === 0,
    })),
  }))
}

/** From one node. `checkpoint-delete` would also write to backing files, which linked clones may be using. */
export async function removeOpenBitmap(virsh: Virsh, domain: string, node: string, name: string): Promise<void> {
  await monitor(virsh, domain, 'block-dirty-bitmap-remove', { node, name })
}

/** A bitmap that is not stored in a file, and ends with QEMU. */
export async function addTransientBitmap(virsh: Virsh, domain: string, node: string, name: string): Promise<void> {
  await monitor(virsh, domain, 'block-dirty-bitmap-add', { node, name })
}

/** A bitmap that QEMU stores when it closes the qcow2 file. */
export async function addPersistentBitmap(virsh: Virsh, domain: string, node: string, name: string): Promise<void> {
  await monitor(virsh, domain, 'block-dirty-bitmap-add', { node, name, persistent: true })
}

type BitmapRef = { node: string; name: string }

/** A bitmap that records nothing, and ends with QEMU. */
export async function addDisabledBitmap(virsh: Virsh, domain: string, bitmap: BitmapRef): Promise<void> {
  await monitor(virsh, domain, 'block-dirty-bitmap-add', { ...bitmap, disabled: true })
}

/** Adds the bits of `bitmaps` to those of `into`. */
export async function mergeOpenBitmaps(
  virsh: Virsh,
  domain: string,
  into: BitmapRef,
  bitmaps: BitmapRef[],
): Promise<void> {
  await monitor(virsh, domain, 'block-dirty-bitmap-merge', { node: into.node, target: into.name, bitmaps })
}

/**
 * Serves the scratch node of a backup job under another name, with a copy of bitmaps that libvirt does not accept. They
 * continue to record. The export ends with the job; the copy stays.
 */
export async function exportWithBitmaps(
  virsh: Virsh,
  domain: string,
  { node, name, bitmaps, copy }: { node: string; name: string; bitmaps: BitmapRef[]; copy: BitmapRef },
): Promise<void> {
  await addDisabledBitmap(virsh, domain, copy)
  await mergeOpenBitmaps(virsh, domain, copy, bitmaps)
  await monitor(virsh, domain, 'block-export-add', { type: 'nbd', id: name, name, 'node-name': node, bitmaps: [copy] })
}

/** Tells libvirt about bitmaps that exist. */
export async function redefineCheckpoint(virsh: Virsh, domain: string, xml: string): Promise<void> {
  await virsh.withFile(xml, file =>
    virsh.inSession({ name: 'checkpoint-create', options: ['--redefine'], args: [domain, file] }),
  )
}

export async function checkpointNames(virsh: Virsh, domain: string): Promise<string[]> {
  const names = await virsh.inSession({ name: 'checkpoint-list', options: ['--name'], args: [domain] })
  return names.split('\n').flatMap(line => line.trim() || [])
}

/** Its bitmaps stay. */
export async function undefineCheckpoint(virsh: Virsh, domain: string, name: string): Promise<void> {
  await virsh.inSession({ name: 'checkpoint-delete', options: ['--metadata'], args: [domain, name] })
}

export async function beginBackup(virsh: Virsh, domain: string, xml: string, checkpointXml?: string): Promise<void> {
  const begin = (...files: string[]) =>
    virsh.inSession({ name: 'backup-begin', args: [domain, ...files] }, SLOW.timeoutMs)
  await virsh.withFile(xml, file =>
    checkpointXml === undefined ? begin(file) : virsh.withFile(checkpointXml, other => begin(file, other)),
  )
}

export async function isBackingUp(virsh: Virsh, domain: string): Promise<boolean> {
  try {
    return /^Operation:\s*Backup/m.test(await virsh.inSession({ name: 'domjobinfo', args: [domain] }))
  } catch (error) {
    if (isNotRunning(error)) return false
    throw error
  }
}

export const describeBackup = (virsh: Virsh, domain: string): Promise<string> =>
  virsh.inSession({ name: 'backup-dumpxml', args: [domain] })

/** Also the normal end of a backup in pull mode. The job ends a moment later. */
export async function abortBackup(virsh: Virsh, domain: string): Promise<void> {
  await virsh.inSession({ name: 'domjobabort', args: [domain] })
}

/** Starts to copy the data of all backing files into the top file of a disk. */
export async function startPull(virsh: Virsh, domain: string, target: string): Promise<void> {
  await virsh.alone('blockpull', [domain, target], SLOW)
}
