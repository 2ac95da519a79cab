import { readdir } from 'node:fs/promises'
import { runOutside } from '../systemd/run-outside.ts'

/** Devices of logical volumes as the kernel has them, whatever the metadata of their group says. */

const escaped = (name: string) => name.replaceAll('-', '--')

/** The names of the volumes of a group that this host has devices for. */
export async function mappedVolumes(group: string): Promise<string[]> {
  const prefix = `${escaped(group)}-`
  const names = await readdir('/dev/mapper').catch(() => [])
  return names.flatMap(name => (name.startsWith(prefix) ? name.slice(prefix.length).replaceAll('--', '-') : []))
}

/** Rejects while the device is open. */
export async function unmapVolume(group: string, name: string): Promise<void> {
  await runOutside('dmsetup', ['remove', `${escaped(group)}-${escaped(name)}`], { capabilities: ['CAP_SYS_ADMIN'] })
}
