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
  const change = (next: (present: string[]) => string[]) =>
    record.change(current => {
      const present = current?.value ?? []
      const wanted = [...new Set(next(present))]
      return wanted.length === present.length ? undefined : wanted
    })
  return {
    ids: async () => (await record.get())?.value ?? [],
    add: (ids: readonly string[]) => change(present => [...present, ...ids]),
    remove: (ids: readonly string[]) => change(present => present.filter(id => !ids.includes(id))),
  }
}
