import { readdir, readFile, readlink, realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { unlessMissing } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** Raw values of an array and its members in sysfs; empty when missing. */
export interface ArrayFiles {
  raidDisks: string
  degraded: string
  syncAction: string
  syncCompleted: string
  syncSpeed: string
  /** In sectors of 512 bytes. */
  size: string
  members: MemberFiles[]
}

export interface MemberFiles {
  /** For example `vda2`, or a whole disk. */
  partition: string
  /** The whole disk, for example `vda`; undefined when the kernel has removed it. */
  disk: string | undefined
  state: string
  /** Start of the data, in sectors of 512 bytes. */
  offset: string
}

const text = async (path: string) =>
  await readFile(path, 'utf8').then(
    content => content.trim(),
    () => '',
  )

/** Kernel name of an array by its name in `/dev/md`, for example `md127`; undefined when it does not exist. */
export async function arrayNamed(name: string, dev = '/dev'): Promise<string | undefined> {
  return await readlink(join(dev, 'md', name)).then(
    target => basename(target),
    () => undefined,
  )
}

/** True when the root file system is on this array. Other disks may contain arrays too. */
export async function holdsRoot(array: string, sys = '/sys'): Promise<boolean> {
  const dir = join(sys, 'block', array)
  const below = async (path: string) => await readdir(path).catch(() => [])
  for (const partition of (await below(dir)).filter(name => name.startsWith(array))) {
    const holders = join(dir, partition, 'holders')
    for (const holder of await below(holders)) {
      if ((await text(join(holders, holder, 'dm/name'))) === 'root') return true
    }
  }
  return false
}

/** Reads an array from sysfs; undefined when it does not exist. */
export async function readArray(array: string, sys = '/sys'): Promise<ArrayFiles | undefined> {
  const dir = join(sys, 'block', array)
  const md = (name: string) => text(join(dir, 'md', name))
  const names = await unlessMissing(readdir(join(dir, 'md')))
  if (names === undefined) return undefined

  const member = async (name: string): Promise<MemberFiles> => {
    const partition = name.slice('dev-'.length)
    const path = await realpath(join(sys, 'class', 'block', partition)).catch(() => undefined)
    const isWhole = path !== undefined && (await text(join(path, 'partition'))) === ''
    return {
      partition,
      disk: path === undefined ? undefined : basename(isWhole ? path : dirname(path)),
      state: await text(join(dir, 'md', name, 'state')),
      offset: await text(join(dir, 'md', name, 'offset')),
    }
  }
  // Read before `degraded`, because the kernel first completes a rebuilt array and then becomes idle. In the other
  // order, a completed rebuild could look like a degraded array without one.
  const syncAction = await md('sync_action')
  const [raidDisks = '', degraded = '', syncCompleted = '', syncSpeed = ''] = await Promise.all(
    ['raid_disks', 'degraded', 'sync_completed', 'sync_speed'].map(md),
  )
  const members = await Promise.all(
    names
      .filter(name => name.startsWith('dev-'))
      .sort()
      .map(member),
  )
  return { raidDisks, degraded, syncAction, syncCompleted, syncSpeed, size: await text(join(dir, 'size')), members }
}

/** Stops an array. Rejects while it is in use. */
export async function stopArray(path: string): Promise<void> {
  await runOutside('mdadm', ['--stop', path], { capabilities: ['CAP_SYS_ADMIN'] })
}
