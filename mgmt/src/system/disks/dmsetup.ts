import { readdir } from 'node:fs/promises'
import { unlessMissing } from '../files/files.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** Devices of logical volumes as the kernel has them, whatever the metadata of their group says. */

const escaped = (name: string) => name.replaceAll('-', '--')
export const mappedName = (group: string, name: string): string => `${escaped(group)}-${escaped(name)}`

const dmsetup = async (...args: string[]) =>
  void (await runOutside('dmsetup', args, { capabilities: ['CAP_SYS_ADMIN'] }))

/** The names of the volumes of a group that this host has devices for. */
export async function mappedVolumes(group: string): Promise<string[]> {
  const prefix = `${escaped(group)}-`
  const names = (await unlessMissing(readdir('/dev/mapper'))) ?? []
  return names.flatMap(name => (name.startsWith(prefix) ? name.slice(prefix.length).replaceAll('--', '-') : []))
}

/** Rejects while the device is open. */
export async function unmapVolume(group: string, name: string): Promise<void> {
  await dmsetup('remove', mappedName(group, name))
}

/** Makes a device take over what has changed about those below it. The table of an encrypted one contains its key. */
export async function reloadTable(name: string): Promise<void> {
  const capabilities = ['CAP_SYS_ADMIN']
  const { stdout } = await runOutside('dmsetup', ['table', '--showkeys', name], { capabilities })
  await runOutside('dmsetup', ['reload', name], { capabilities, input: stdout })
  await dmsetup('resume', name)
}

const tellThinPool = (group: string, pool: string, message: string) =>
  dmsetup('message', `${mappedName(group, pool)}-tpool`, '0', message)

/** Takes a snapshot of the metadata of a thin pool, which tools can read while it is in use. Rejects if there is one. */
export const reserveMetadata = (group: string, pool: string) => tellThinPool(group, pool, 'reserve_metadata_snap')
/** Rejects if there is none. */
export const releaseMetadata = (group: string, pool: string) => tellThinPool(group, pool, 'release_metadata_snap')
