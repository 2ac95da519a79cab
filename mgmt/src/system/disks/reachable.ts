import { readFile, realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { controllersOf } from './nvme.sysfs.ts'
import { BLOCKS, readStack, type Stack } from './stack.sysfs.ts'

async function works({ name, type, below }: Stack, blocks: string): Promise<boolean> {
  if (below.length > 0) {
    const lower = await Promise.all(below.map(each => works(each, blocks)))
    // A logical volume needs all of its disks, while one path or one half of a mirror is enough.
    return type === 'part' ? !lower.includes(false) : lower.includes(true)
  }
  const device = join(blocks, name, 'device')
  // The kernel joins the paths of an NVMe namespace itself, and only their controllers have a state.
  const controllers = await controllersOf(device)
  const paths = controllers.length > 0 ? controllers.map(each => join(device, each)) : [device]
  const states = await Promise.all(paths.map(path => readFile(join(path, 'state'), 'utf8').catch(() => 'running')))
  return states.some(state => /^(running|live)$/.test(state.trim()))
}

/**
 * Whether any path to a disk works, according to the kernel. Reading this never waits for the disk, as every tool would
 * while the kernel keeps trying. A disk without a state counts as reachable, and so does a name that no longer exists:
 * a disk that was reconnected has another one.
 */
export async function isReachable(device: string, blocks = BLOCKS): Promise<boolean> {
  const path = await realpath(device).catch(() => undefined)
  return path === undefined || (await works(await readStack(basename(path), blocks), blocks))
}
