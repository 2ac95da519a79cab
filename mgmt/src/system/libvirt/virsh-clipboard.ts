import { z } from 'zod'
import type { Virsh } from './virsh.ts'
import { monitor } from './virsh-monitor.ts'

/**
 * QEMU before 10.1 refuses to migrate while it has a clipboard backend. These commands exchange the backend of the
 * channel with this alias; the guest keeps its port, and libvirt's definition is unchanged (ADR 54).
 */

const Chardevs = z.array(z.object({ label: z.string(), filename: z.string() }))
const chardevOf = (alias: string) => `char${alias}`

/** To the guest's agent, the client has left. */
export async function disconnectClipboard(virsh: Virsh, domain: string, alias: string): Promise<void> {
  await monitor(virsh, domain, 'chardev-change', { id: chardevOf(alias), backend: { type: 'null', data: {} } })
}

/** Returns false for a connected clipboard, which is left alone: a new backend would not know the agent. */
export async function reconnectClipboard(virsh: Virsh, domain: string, alias: string): Promise<boolean> {
  const id = chardevOf(alias)
  const chardevs = Chardevs.parse(await monitor(virsh, domain, 'query-chardev', {}))
  if (!chardevs.some(({ label, filename }) => label === id && filename === 'null')) return false
  const backend = { type: 'qemu-vdagent', data: { clipboard: true, mouse: false } }
  await monitor(virsh, domain, 'chardev-change', { id, backend })
  return true
}
