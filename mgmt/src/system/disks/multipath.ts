import { readFile } from 'node:fs/promises'
import { runOutside } from '../systemd/run-outside.ts'
import { startUnit } from '../systemd/systemctl.ts'

const CAPABILITIES = ['CAP_SYS_ADMIN', 'CAP_SYS_RAWIO']

/** Starts multipathd, which combines the paths to a disk into one device. */
export async function startMultipath(): Promise<void> {
  await startUnit('multipathd.service')
}

/** Whether this host has ever had such a device. */
export async function hasRegisteredDisks(): Promise<boolean> {
  return /^\//m.test(await readFile('/etc/multipath/wwids', 'utf8').catch(() => ''))
}

/** Adds a disk (`sdb`) to such a device, and creates that if it is missing. */
export async function addPath(disk: string): Promise<void> {
  await runOutside('multipathd', ['add', 'path', disk], { network: true })
}

/** Removes such a device. Rejects while it is in use. */
export async function removeMultipath(name: string): Promise<void> {
  await runOutside('multipath', ['-f', name], { capabilities: CAPABILITIES, network: true })
}

/** Gives such a device (`dm-3`) the size of its paths. multipathd does that too, but only after udev has told it. */
export async function resizeMultipath(device: string): Promise<void> {
  await runOutside('multipathd', ['resize', 'map', device], { network: true })
}

/** Has such a device take over the current properties of its paths. */
export async function reloadMultipath(device: string): Promise<void> {
  await runOutside('multipathd', ['reload', 'map', device], { network: true })
}

/** The paths in the output of `dmsetup status`: `8:16 A` for one in use, `8:16 F` for a failed one. Pure. */
export const parsePaths = (status: string): { path: string; isActive: boolean }[] =>
  [...status.matchAll(/ (\d+:\d+) ([AF])(?= )/g)].map(([, path = '', state]) => ({ path, isActive: state === 'A' }))

/**
 * Reinstates the paths of a disk when all of them have failed. multipathd does the same, unless a thin pool is on the
 * disk: then it queries the kernel about the pool too, which writes to the disk first, and so waits for the very path
 * that multipathd should restore. Returns whether a path was in use before.
 */
export async function reinstatePaths(name: string): Promise<boolean> {
  const dmsetup = async (...args: string[]) =>
    (await runOutside('dmsetup', args, { capabilities: CAPABILITIES, timeoutMs: 10_000 })).stdout
  const paths = parsePaths(await dmsetup('status', '--noflush', name))
  if (paths.some(({ isActive }) => isActive)) return true
  for (const { path } of paths) await dmsetup('message', name, '0', `reinstate_path ${path}`)
  return false
}
