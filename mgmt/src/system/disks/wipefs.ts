import { runOutside } from '../systemd/run-outside.ts'
import { waitForUdev } from './udevadm.ts'

/**
 * Erases the signatures of these devices: file systems, members of groups, partition tables. Without `--force`, so that
 * the kernel refuses it for a device in use. Partitions come before their disk.
 */
export async function wipe(devices: readonly string[]): Promise<void> {
  for (const device of devices) {
    await runOutside('wipefs', ['--all', '--quiet', '--', device], {
      // Lets the kernel read the partition table again.
      capabilities: ['CAP_SYS_ADMIN'],
      timeoutMs: 60_000,
    })
  }
  await waitForUdev()
}
