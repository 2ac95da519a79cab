import { randomBytes } from 'node:crypto'
import { mkdtempDisposable, open, readFile, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { z } from 'zod'
import { retry } from '../../../core/lib/retry.ts'
import { createEncryptedQcow2, createQcow2 } from '../../../system/disks/qemu-img.ts'
import { CHANGES } from './backup-xml.ts'

/**
 * Point-in-time views by the commands that libvirt's pull mode would send. libvirt would also compile the VM's AppArmor
 * profile for each scratch file, which costs more than a whole cycle of a replication (adr/0065).
 */

export type Monitor = (command: string, given: object) => Promise<unknown>

export interface View {
  exportName: string
  /** The block node that the guest writes to. */
  node: string
  sizeBytes: number
  /** A new file, in a directory of QEMU's user. */
  scratch: string
  isEncrypted?: boolean
  /** These are merged, and exported as `CHANGES`. */
  changes: { node: string; name: string }[]
  /** Begins at the moment of the view. */
  newBitmap: { name: string; persistent: boolean } | undefined
}

const PREFIX = 'lqx-view-'
const END = { everyMs: 5, maxEveryMs: 200, forMs: 60_000 }
const Jobs = z.array(z.object({ id: z.string(), status: z.string() }))
const Nodes = z.array(z.object({ 'node-name': z.string() }))

/** Of its block node, its job and its export. */
export const viewName = (position: number): string => `${PREFIX}${position}`

const secretOf = (node: string) => `${node}-key`

interface EmptyFile {
  /** About a hundred bytes, or 256 KiB with a LUKS header. */
  compressed: Buffer
  passphrase: string | undefined
}

/** By size and encryption. The passphrases are stored nowhere else. */
const emptyFiles = new Map<string, EmptyFile>()

async function emptyQcow2({ sizeBytes, isEncrypted }: View): Promise<EmptyFile> {
  const kind = `${sizeBytes} ${isEncrypted}`
  const known = emptyFiles.get(kind)
  if (known !== undefined) return known
  await using directory = await mkdtempDisposable(join(tmpdir(), 'scratch-'))
  const path = join(directory.path, 'empty.qcow2')
  const passphrase = isEncrypted ? randomBytes(32).toString('hex') : undefined
  if (passphrase) await createEncryptedQcow2(path, sizeBytes, passphrase)
  else await createQcow2(path, sizeBytes, AbortSignal.timeout(END.forMs))
  const file = { compressed: zstdCompressSync(await readFile(path)), passphrase }
  emptyFiles.set(kind, file)
  return file
}

/** Creates the scratch file, and returns the options with which QEMU decrypts it. */
async function createScratch(monitor: Monitor, view: View, node: string): Promise<object> {
  const { compressed, passphrase } = await emptyQcow2(view)
  const { uid, gid } = await stat(dirname(view.scratch))
  // QEMU can write to the directory, so no link there is followed.
  await using file = await open(view.scratch, 'wx', 0o600)
  await file.writeFile(zstdDecompressSync(compressed))
  await file.chown(uid, gid)
  if (passphrase === undefined) return {}
  // A service that was killed may have left it.
  await monitor('object-del', { id: secretOf(node) }).catch(() => {})
  await monitor('object-add', { 'qom-type': 'secret', id: secretOf(node), data: passphrase })
  return { encrypt: { format: 'luks', 'key-secret': secretOf(node) } }
}

function bitmapActions({ node, changes, newBitmap }: View, position: number) {
  const begin = { type: 'block-dirty-bitmap-add', data: { node, ...newBitmap } }
  const copy = [
    { type: 'block-dirty-bitmap-add', data: { node: viewName(position), name: CHANGES, disabled: true } },
    { type: 'block-dirty-bitmap-merge', data: { node: viewName(position), target: CHANGES, bitmaps: changes } },
  ]
  return [...(newBitmap ? [begin] : []), ...(changes.length > 0 ? copy : [])]
}

/** Exports the views at `socket`. `around` wraps their common moment. */
export async function beginViews(
  monitor: Monitor,
  views: View[],
  socket: string,
  around: (capture: () => Promise<void>) => Promise<void>,
): Promise<void> {
  for (const [position, view] of views.entries()) {
    const node = viewName(position)
    const keyed = await createScratch(monitor, view, node)
    const file = { driver: 'file', filename: view.scratch, cache: { 'no-flush': true } }
    await monitor('blockdev-add', { driver: 'qcow2', 'node-name': node, backing: view.node, file, ...keyed })
    if (view.isEncrypted) await monitor('object-del', { id: secretOf(node) })
  }
  await monitor('nbd-server-start', { addr: { type: 'unix', data: { path: socket } } })
  const jobs = views.map(({ node }, position) => ({
    type: 'blockdev-backup',
    data: { 'job-id': viewName(position), device: node, target: viewName(position), sync: 'none' },
  }))
  await around(async () => void (await monitor('transaction', { actions: [...views.flatMap(bitmapActions), ...jobs] })))
  for (const [position, { exportName, changes }] of views.entries()) {
    const [id, bitmaps] = [viewName(position), changes.length > 0 ? [CHANGES] : []]
    await monitor('block-export-add', { type: 'nbd', id, 'node-name': id, name: exportName, bitmaps })
  }
}

/** The views whose blocks QEMU still copies before the guest overwrites them. */
export async function lastingViews(monitor: Monitor): Promise<string[]> {
  const jobs = Jobs.parse(await monitor('query-jobs', {}))
  return jobs.flatMap(({ id, status }) => (id.startsWith(PREFIX) && /^(running|paused)$/.test(status) ? id : []))
}

/** Also for views that were begun or ended in part. */
export async function endViews(monitor: Monitor): Promise<void> {
  const nodes = Nodes.parse(await monitor('query-named-block-nodes', { flat: true }))
  const names = nodes.map(node => node['node-name']).filter(name => name.startsWith(PREFIX))
  if (names.length === 0) return
  // Server and jobs may not exist. If one of them stays, its node cannot be deleted.
  await monitor('nbd-server-stop', {}).catch(() => {})
  for (const id of names) await monitor('job-cancel', { id }).catch(() => {})
  const isBusy = (error: unknown) => /in use|busy/.test(String(error))
  for (const name of names) await retry(() => monitor('blockdev-del', { 'node-name': name }), { ...END, when: isBusy })
}
