import { writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { exec } from '../exec.ts'

/**
 * Sets the host name until the next boot: `/etc` is read-only, so the service sets it on every start. hostnamed prefers
 * an `/etc/hostname` in the image to a transient name; then it is set in the kernel directly.
 */
export async function setTransientHostName(name: string): Promise<void> {
  await exec('hostnamectl', ['--transient', 'hostname', name])
  if (hostname() !== name) await writeFile('/proc/sys/kernel/hostname', name)
}
