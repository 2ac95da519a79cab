import { isDeepStrictEqual } from 'node:util'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { VmRecords } from '../vm.store.ts'
import { Layout } from './layout.schema.ts'

export const layoutRecord = defineRecord({ key: 'settings/layout-of-vm-', schema: Layout, scope: { follows: 'vms' } })

/**
 * The layouts of VMs, for the host that has to define one from its record: after a failover or a cold migration, or
 * when the definition was lost. They are not part of the record, because its ETag would then change unexpectedly for
 * clients.
 */
export interface Layouts {
  of(vmId: string): Promise<Layout | undefined>
  /** Stores the layout of the VM's definition on this host, if it differs. */
  save(vmId: string): Promise<void>
  forget(vmId: string): Promise<void>
  /** Saves layouts whenever VMs change, and deletes those of VMs that an earlier version has deleted. */
  start(follow: (listener: (vmId: string) => void) => void): void
}

export function createLayouts(
  core: Pick<Core, 'store' | 'workers' | 'owns'>,
  records: Pick<VmRecords, 'find'>,
  observer: Pick<VmObserver, 'get'>,
): Layouts {
  const { store, workers } = core
  const layouts = openRecords(store, layoutRecord)
  const vms = readKind(store, vmKind)
  /** An older layout must not overwrite a newer one. */
  const inTurn = inTurnsByKey()

  const save = (vmId: string) =>
    inTurn(vmId, async () => {
      const record = records.find(vmId)
      const layout = observer.get(vmId)?.layout
      if (record === undefined || layout === undefined || record.phase === 'deleting' || !core.owns(record)) return
      const [stored] = await layouts.listReadable(vmId)
      if (!isDeepStrictEqual(stored?.value, layout)) await layouts.put(vmId, layout)
    })

  return {
    async of(vmId) {
      return (await layouts.get(vmId))?.value
    },
    save,
    forget: vmId =>
      inTurn(vmId, async () => {
        if (await layouts.has(vmId)) await layouts.delete(vmId)
      }),
    start(follow) {
      follow(workers.addKeyed('vm-layouts', { title: 'Storing the device addresses of VMs', run: save }).wake)
      workers.recover('unused-layouts', {
        title: 'Deleting the device addresses of deleted VMs',
        async run() {
          for (const id of await layouts.ids())
            if (!(await vms.has(id))) await transact(store, [layouts.deleting(id), vms.unchanged(id, 0)])
        },
      })
    },
  }
}
