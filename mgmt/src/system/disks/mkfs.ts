import { runOutside } from '../systemd/run-outside.ts'
import { waitForUdev } from './udevadm.ts'

/** Creates an XFS file system on a device. Refuses a device that already has content. */
export async function makeXfs(device: string, label: string, uuid: string, signal: AbortSignal): Promise<void> {
  await runOutside('mkfs.xfs', ['-q', '-L', label, '-m', `uuid=${uuid}`, '--', device], {
    // To set the block size of the device.
    capabilities: ['CAP_SYS_ADMIN'],
    signal,
    timeoutMs: 300_000,
  })
  await waitForUdev()
}

/** Enlarges the XFS file system at `path` to the size of its device, even while it is in use. */
export async function growXfs(path: string): Promise<void> {
  await runOutside('xfs_growfs', ['-d', path], { capabilities: ['CAP_SYS_ADMIN'], timeoutMs: 60_000 })
}
