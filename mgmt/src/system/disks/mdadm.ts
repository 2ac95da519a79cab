import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { exec } from '../exec.ts'
import { readText } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'
import { probeAgain } from './probe-again.ts'
import { waitForUdev } from './udevadm.ts'

/** RAID 1 arrays on whole disks, which are known by their UUIDs and never start by themselves. */

export interface ArrayMemberDisk {
  path: string
  arrayUuid: string
  /** The home host and the name of its array, as in `host:name`. */
  label: string
}

const CAPABILITIES = ['CAP_SYS_ADMIN', 'CAP_MKNOD', 'CAP_DAC_OVERRIDE']

async function mdadm(args: readonly string[], disks: readonly string[] = []): Promise<void> {
  try {
    await runOutside('mdadm', ['--quiet', ...args, ...disks], { capabilities: CAPABILITIES, timeoutMs: 120_000 })
  } finally {
    await probeAgain(disks)
    await waitForUdev()
  }
}

/** mdadm allows 32 characters. */
const linkOf = (uuid: string) => `/dev/md/${uuid.replaceAll('-', '')}`

const Text = z.string().nullable()
const Output = z.object({
  blockdevices: z.array(z.object({ path: z.string(), fstype: Text, uuid: Text, label: Text })).default([]),
})

/** From udev's database: this never waits for a disk. */
export async function listMemberDisks(): Promise<ArrayMemberDisk[]> {
  const { stdout } = await exec('lsblk', ['--json', '--nodeps', '--output', 'PATH,FSTYPE,UUID,LABEL'])
  return Output.parse(JSON.parse(stdout)).blockdevices.flatMap(({ path, fstype, uuid, label }) =>
    fstype === 'linux_raid_member' && uuid !== null && label !== null ? { path, arrayUuid: uuid, label } : [],
  )
}

/** A disk gets a new one each time that it is added to an array. */
export async function memberUuidOf(disk: string): Promise<string> {
  const { stdout } = await runOutside('mdadm', ['--examine', '--export', disk], { capabilities: CAPABILITIES })
  const [, uuid] = /^MD_DEV_UUID=(\S+)$/m.exec(stdout) ?? []
  if (uuid === undefined) throw new Error(`${disk} has no RAID superblock`)
  return uuid
}

/** The kernel's name of an assembled array, such as `md127`. */
export async function arrayWithUuid(uuid: string): Promise<string | undefined> {
  for (const name of (await readdir('/sys/block')).filter(each => each.startsWith('md')))
    if ((await readText(join('/sys/block', name, 'md/uuid')))?.trim() === uuid) return name
  return undefined
}

/** The first write to a chunk flushes both disks, so mdadm's 64 MiB double the cost of scattered writes. */
const BITMAP = ['--bitmap=internal', '--bitmap-chunk=1G']

/** Without an initial synchronisation: whatever is read later was written to both disks before. */
export async function createMirror(
  { arrayUuid, label }: Omit<ArrayMemberDisk, 'path'>,
  disks: readonly string[],
  sizeBytes: number,
): Promise<void> {
  const [homeHost, name] = label.split(':')
  const identity = [`--uuid=${arrayUuid}`, `--homehost=${homeHost}`, `--name=${name}`]
  const kind = ['--level=1', '--raid-devices=2', '--metadata=1.2', ...BITMAP, `--size=${sizeBytes / 1024}K`]
  await mdadm(['--create', linkOf(arrayUuid), ...identity, ...kind, '--assume-clean', '--run'], disks)
  // An earlier array on these disks had its signatures in the same place.
  const zeros = ['if=/dev/zero', `of=${linkOf(arrayUuid)}`, 'bs=1M', 'count=16', 'conv=nocreat,fsync', 'status=none']
  await runOutside('dd', zeros, { capabilities: CAPABILITIES, timeoutMs: 120_000 })
  await waitForUdev()
}

/** Of two disks that differ, mdadm uses the newer one. */
export async function assemble(uuid: string, disks: readonly string[]): Promise<void> {
  await mdadm(['--assemble', linkOf(uuid), `--uuid=${uuid}`, '--run'], disks)
  // Arrays start read-only, and a rebuild would wait for the first write. This fails if there has been one.
  await mdadm(['--readwrite', linkOf(uuid)]).catch(() => {})
}

export async function removeFailed(array: string): Promise<void> {
  for (const which of ['failed', 'detached']) await mdadm(['--manage', array, '--remove', which])
}

/** Rebuilds in full. `--add` would trust the bitmap, although the disk may have been written to on its own. */
export const addSpare = (array: string, disk: string): Promise<void> =>
  mdadm(['--manage', array, '--add-spare'], [disk])

/** Reads both disks in the background, and rewrites what one of them cannot read. */
export const startScrub = (array: string): Promise<void> => mdadm(['--misc', '--action=check', array])
