import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'

const agentRecord = defineRecord({ key: 'settings/agent-in-vm-', schema: z.strictObject({}), scope: 'host' })

/** VMs whose guest agent has responded on this host: while a VM is off, its agent cannot be asked. */
export function createSeenAgents({ hostStore, log }: Pick<Core, 'hostStore' | 'log'>) {
  const records = openRecords(hostStore, agentRecord)
  const ids = new Set<string>()
  let writing: Promise<unknown> = Promise.resolve()
  return {
    has: (vmId: string) => ids.has(vmId),
    async load(): Promise<void> {
      for (const id of await records.ids()) ids.add(id)
    },
    note(vmId: string): void {
      if (ids.has(vmId)) return
      ids.add(vmId)
      writing = writing
        .then(() => records.put(vmId, {}))
        .catch(error => log.warn({ err: error, vm: vmId }, 'could not record that the VM has a guest agent'))
    },
    async forget(vmId: string): Promise<void> {
      if (!ids.delete(vmId)) return
      await writing
      await records.delete(vmId)
    },
  }
}
