import { ExecError, exec } from '../exec.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** The label of an XFS file system: up to twelve characters in its superblock, which can be read without mounting it. */

/** Exit code of blkid for a device without a signature. */
const NOTHING_FOUND = 2
const WRITING = { capabilities: ['CAP_SYS_ADMIN'], timeoutMs: 120_000 }

/** Reads the device itself: udev does not notice what another host writes. Empty values when it has no XFS. */
export async function readXfsLabel(device: string): Promise<{ label: string; uuid: string }> {
  const probe = ['--probe', '--match-types', 'xfs', '--output', 'export', '--', device]
  const { stdout } = await exec('blkid', probe, { timeoutMs: 10_000 }).catch(error => {
    // A device that cannot be read has the same exit code, and a message.
    if (error instanceof ExecError && error.exitCode === NOTHING_FOUND && error.stderr === '') return { stdout: '' }
    throw error
  })
  const value = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? ''
  return { label: value('LABEL'), uuid: value('UUID') }
}

/** The kernel writes it to the disk at once. */
export async function labelMounted(path: string, label: string): Promise<void> {
  await runOutside('xfs_io', ['-c', `label -s ${label}`, path], WRITING)
}

/** No host may have the file system mounted. */
export async function labelUnmounted(device: string, label: string): Promise<void> {
  await runOutside('/usr/lib/limiquantix/xfs-relabel', [device, label], WRITING)
}
