import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'

const waitingRecord = defineRecord({
  key: 'settings/vms-waiting-for-pools',
  schema: z.array(z.string()),
  scope: 'host',
})

/**
 * The ids of the VMs that wait for the pools with their disks, or for other waiting ones before them. The next service
 * continues with them, also after a maintenance of the host.
 */
export const waitingVms = ({ hostStore }: Pick<Core, 'hostStore'>) => {
  const record = openSingleton(hostStore, waitingRecord)
  const change = async (next: (present: string[]) => string[]) => {
    for (;;) {
      const entry = await record.get()
      const present = entry?.value ?? []
      const wanted = [...new Set(next(present))]
      if (wanted.length === present.length && wanted.every(id => present.includes(id))) return
      const revision = entry?.revision ?? 0
      // Several groups may wait at a time, each with VMs of its own.
      if (await (wanted.length > 0 ? record.put(wanted, revision) : record.delete(revision))) return
    }
  }
  return {
    ids: async () => (await record.get())?.value ?? [],
    add: (ids: readonly string[]) => change(present => [...present, ...ids]),
    remove: (ids: readonly string[]) => change(present => present.filter(id => !ids.includes(id))),
  }
}
