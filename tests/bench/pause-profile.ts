import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Container, SHARED } from '../containers/lab/container.ts'
import { BUSY_MS } from '../system/three-hosts.ts'
import { type Pause, pauseIn } from './pause-profile.rules.ts'

const logOf = ({ name }: Container) => `${name}.libvirt.log`

/** Has libvirtd log its dialogue with QEMU, the phases of migrations, and the programs that it runs. */
export async function traceLibvirt(hosts: readonly Container[]): Promise<void> {
  for (const host of hosts) {
    const outputs = `daemon-log-outputs 1:file:/lab/shared/${logOf(host)}`
    const filters = 'daemon-log-filters "2:qemu.qemu_monitor 1:qemu.qemu_migration 1:util.command"'
    const { code, output } = await host.sh(`virt-admin ${outputs} && virt-admin ${filters}`, BUSY_MS)
    if (code !== 0) throw new Error(`libvirtd on ${host.name} cannot be traced: ${output}`)
  }
}

/** The steps of the first pause after the time `since`. The hosts share one clock. */
export const pauseSince = (hosts: readonly Container[], since: number): Pause =>
  pauseIn(hosts.map(host => readFileSync(join(SHARED, logOf(host)), 'utf8')).join('\n'), since)
