import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { recordKey } from '../../core/store/keys.ts'

const KEY = recordKey('settings', 'vms-waiting-for-pools')
const Ids = z.array(z.string())

/**
 * The ids of the VMs that wait for the pools with their disks, or for other waiting ones before them. The next service
 * continues with them, also after a maintenance of the host.
 */
export const waitingVms = ({ hostStore }: Pick<Core, 'hostStore'>) => {
  const change = async (next: (present: string[]) => string[]) => {
    for (;;) {
      const entry = await hostStore.get(KEY)
      const present = Ids.safeParse(entry?.value).data ?? []
      const wanted = [...new Set(next(present))]
      if (wanted.length === present.length && wanted.every(id => present.includes(id))) return
      const operation =
        wanted.length > 0 ? ({ op: 'put', key: KEY, value: wanted } as const) : ({ op: 'delete', key: KEY } as const)
      // Several groups may wait at a time, each with VMs of its own.
      if ((await hostStore.commit([operation], [{ key: KEY, revision: entry?.revision ?? 0 }])).ok) return
    }
  }
  return {
    ids: async () => Ids.safeParse((await hostStore.get(KEY))?.value).data ?? [],
    add: (ids: readonly string[]) => change(present => [...present, ...ids]),
    remove: (ids: readonly string[]) => change(present => present.filter(id => !ids.includes(id))),
  }
}
