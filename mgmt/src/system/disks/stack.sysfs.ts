import { readdir, readFile, realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { unlessMissing } from '../files/files.ts'

export const BLOCKS = '/sys/class/block'

/** A block device with all devices below it, such as an encrypted device on a multipath device on two paths. */
export interface Stack {
  /** As the kernel names it: `dm-3`, `sdb`. */
  name: string
  /** `part` is a partition or a logical volume. */
  type: 'multipath' | 'crypt' | 'part' | 'other'
  below: Stack[]
}

const TYPES = [
  [/^mpath-/, 'multipath'],
  [/^CRYPT-/, 'crypt'],
  [/^(part|LVM-)/, 'part'],
] as const

/** Reads only sysfs, so it never waits for a disk. */
export async function readStack(name: string, blocks = BLOCKS): Promise<Stack> {
  const directory = join(blocks, name)
  const read = (file: string) => readFile(join(directory, file), 'utf8').catch(() => '')
  // The directory of a partition is inside that of its disk.
  if ((await read('partition')) !== '')
    return { name, type: 'part', below: [await readStack(basename(dirname(await realpath(directory))), blocks)] }
  const [uuid, names] = [await read('dm/uuid'), await readdir(join(directory, 'slaves')).catch(() => [])]
  return {
    name,
    type: TYPES.find(([pattern]) => pattern.test(uuid))?.[1] ?? 'other',
    below: await Promise.all(names.sort().map(each => readStack(each, blocks))),
  }
}

/** All devices of a stack, from the top. */
export const devicesOf = (stack: Stack): Stack[] => [stack, ...stack.below.flatMap(devicesOf)]

/** Whether a mapped device exists, and so do the devices below it. A disconnected disk leaves a dead link in sysfs. */
export async function hasItsDisks(device: string, blocks = BLOCKS): Promise<boolean> {
  const disks = async () => {
    const below = join(blocks, basename(await realpath(device)), 'slaves')
    return await Promise.all((await readdir(below)).map(name => realpath(join(below, name))))
  }
  return ((await unlessMissing(disks())) ?? []).length > 0
}
