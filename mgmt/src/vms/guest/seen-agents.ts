import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'

const agentRecord = defineRecord({ key: 'settings/agent-in-vm-', schema: z.strictObject({}), scope: 'host' })

/** VMs whose guest agent has responded on this host: while a VM is off, its agent cannot be asked. */
export function createSeenAgents({ hostStore, workers }: Pick<Core, 'hostStore' | 'workers'>) {
  const records = openRecords(hostStore, agentRecord)
  const ids = new Set<string>()
  const writer = workers.addKeyed('guest-agents', {
    title: 'Recording which VMs have a guest agent',
    run: vmId => (ids.has(vmId) ? records.put(vmId, {}) : records.delete(vmId)),
  })
  return {
    has: (vmId: string) => ids.has(vmId),
    async load(): Promise<void> {
      for (const id of await records.ids()) ids.add(id)
    },
    note(vmId: string): void {
      if (ids.has(vmId)) return
      ids.add(vmId)
      writer.wake(vmId)
    },
    async forget(vmId: string): Promise<void> {
      if (ids.delete(vmId)) await writer.run(vmId)
    },
  }
}
