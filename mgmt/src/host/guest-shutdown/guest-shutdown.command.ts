import { mayRunDomains } from '../../system/libvirt/libvirt-files.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { writeToConsoles } from '../../system/machine/consoles.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import { endGuests } from './end-guests.ts'
import { createLinuxGuestShutdownDriver } from './guest-shutdown.driver.linux.ts'

const STATE_DIR = '/var/lib/limiquantix'

/**
 * `limiquantixd guests shutdown`: shuts down all VMs of this machine. systemd runs it on every shutdown, including
 * those by power button or UPS, and independently of the service.
 */
export async function shutDownGuests(): Promise<void> {
  // Without guests libvirtd may have stopped, and cannot be started during a shutdown.
  if (!(await mayRunDomains())) return
  const virsh = new Virsh()
  const guests: Pick<GuestPort, 'running' | 'act'> = {
    running: () => virsh.active(),
    act: (id, action) => {
      if (action === 'shutdown') return virsh.shutdown(id)
      return action === 'resume' ? virsh.resume(id) : virsh.destroy(id)
    },
  }
  const log = (line: string) => {
    process.stdout.write(`${line}\n`)
    // Shown on the console, for a user who pressed the power button.
    void writeToConsoles(line)
  }
  const task = { signal: new AbortController().signal, log, progress: () => {} }
  const { timeoutSeconds } = await createLinuxGuestShutdownDriver(STATE_DIR).read('')
  try {
    await endGuests(guests, '', task, { deadlineMs: timeoutSeconds * 1000 })
  } finally {
    virsh.close()
  }
}
