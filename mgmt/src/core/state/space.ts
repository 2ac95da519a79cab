import { glob } from 'node:fs/promises'
import { removeTree, spaceOf } from '../../system/files/files.ts'
import { filesBelow } from '../../system/files/usage.ts'
import { FULL, FULL_BYTES, isShort, largestOf, type Shortage, usedPercent } from './space.rules.ts'

/** Below /var: what can be created or uploaded again, and logs that are no longer written to. */
const DISPENSABLE = [
  'lib/limiquantix/{support/*,update/incoming,update/staged,metrics.db.damaged*,cluster/*.damaged*}',
  '{lib/limiquantix/serial,log/libvirt/qemu}/*.log.*',
  'log/journal/*/*@*.journal*',
  'lib/systemd/coredump/*',
]

/** Undefined while the file system of `root` has enough space. */
export async function shortageOf(root: string): Promise<Shortage | undefined> {
  const space = await spaceOf(root)
  if (!isShort(space)) return undefined
  // The warning matters more than its details.
  const files = await filesBelow(root).catch(() => [])
  return { percent: usedPercent(space), largest: largestOf(root, files) }
}

export const isFull = async (directory: string): Promise<boolean> =>
  (await spaceOf(directory)).availableBytes < FULL_BYTES

/** A health check. */
export async function checkSpace(directory: string): Promise<void> {
  if (await isFull(directory)) throw new Error(FULL)
}

export async function freeUpSpace(root: string): Promise<void> {
  for (const path of await Array.fromAsync(glob(DISPENSABLE, { cwd: root }))) await removeTree(`${root}/${path}`)
}
