import { runOutside } from '../systemd/run-outside.ts'

/**
 * Makes udev read what is on disks again. It does not watch a disk while it handles an event of it, so it can miss the
 * last of several changes, and would report the earlier content until the host restarts.
 */
export async function probeAgain(disks: readonly string[]): Promise<void> {
  // Without a device, it would be all of them.
  if (disks.length > 0) await runOutside('udevadm', ['trigger', '--action=change', '--', ...disks])
}
