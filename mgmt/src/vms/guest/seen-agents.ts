import type { Core } from '../../core/api/ports.ts'
import { kindPrefix } from '../../core/store/keys.ts'

const PREFIX = `${kindPrefix('settings')}agent-in-vm-`

/** VMs whose guest agent has responded on this host: while a VM is off, its agent cannot be asked. */
export function createSeenAgents({ hostStore, log }: Pick<Core, 'hostStore' | 'log'>) {
  const ids = new Set<string>()
  return {
    has: (vmId: string) => ids.has(vmId),
    async load(): Promise<void> {
      for (const { key } of (await hostStore.list(PREFIX)).entries) ids.add(key.slice(PREFIX.length))
    },
    note(vmId: string): void {
      if (ids.has(vmId)) return
      ids.add(vmId)
      hostStore
        .commit([{ op: 'put', key: `${PREFIX}${vmId}`, value: {} }])
        .catch(error => log.warn({ err: error, vm: vmId }, 'could not record that the VM has a guest agent'))
    },
    async forget(vmId: string): Promise<void> {
      if (ids.delete(vmId)) await hostStore.commit([{ op: 'delete', key: `${PREFIX}${vmId}` }])
    },
  }
}
