import { mayRunDomains } from '../../system/libvirt/libvirt-files.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { writeToConsoles } from '../../system/machine/consoles.ts'
import { endGuests, type Guests, shutDownInOrder, type Work } from './end-guests.ts'
import { createLinuxGuestShutdownDriver } from './guest-shutdown.driver.linux.ts'

const STATE_DIR = '/var/lib/limiquantix'

type Log = (line: string) => void

/** Works without the service. */
async function withGuests(
  log: Log,
  end: (guests: Guests, task: Work, timeoutMs: number) => Promise<void>,
): Promise<void> {
  // Without guests libvirtd may have stopped, and cannot be started during a shutdown.
  if (!(await mayRunDomains())) return
  const virsh = new Virsh()
  const guests: Guests = {
    running: () => virsh.active(),
    act: (id, action) => {
      if (action === 'shutdown') return virsh.shutdown(id)
      return action === 'resume' ? virsh.resume(id) : virsh.destroy(id)
    },
  }
  const { timeoutSeconds } = await createLinuxGuestShutdownDriver(STATE_DIR).read('')
  try {
    await end(guests, { signal: new AbortController().signal, log, progress: () => {} }, timeoutSeconds * 1000)
  } finally {
    virsh.close()
  }
}

/**
 * `limiquantixd guests shutdown`: shuts down all VMs of this machine. systemd runs it on every shutdown, including
 * those by power button or UPS, which cannot be cancelled any more.
 */
export async function shutDownGuests(): Promise<void> {
  const log: Log = line => {
    process.stdout.write(`${line}\n`)
    // Shown on the console, for a user who pressed the power button.
    void writeToConsoles(line)
  }
  await withGuests(log, (guests, task, deadlineMs) => endGuests(guests, '', task, { deadlineMs }))
}

/** For the console menu. Throws for guests that do not shut down, and stops none. */
export const shutDownGuestsFirst = (log: Log): Promise<void> =>
  withGuests(log, (guests, task, timeoutMs) => shutDownInOrder(guests, '', task, { timeoutMs, force: false }))
