import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { assertOwn } from '../../core/store/own.ts'
import type { VmRecords } from '../vm.store.ts'

/** The locks of the task engine, for VMs. All throw `illegal_state` for a VM that belongs to another host. */
export interface VmLocks {
  /** Throws `locked` during a task or an edit. */
  assertFree(id: string): void
  /** See `TaskEngine.edit`. */
  exclusively<T>(id: string, run: () => Promise<T>): Promise<T>
  /** See `TaskEngine.reconcile`. */
  reconcile(id: string, run: () => Promise<void>): Promise<void>
}

export function vmLocks(core: Core, records: Pick<VmRecords, 'find'>): VmLocks {
  const ownVm = (id: string): ResourceRef => {
    const record = records.find(id)
    if (record !== undefined) assertOwn(core, record)
    return { kind: 'vms', id, name: record?.name ?? id }
  }

  return {
    assertFree: id => core.tasks.assertFree(ownVm(id)),
    exclusively: async (id, run) => await core.tasks.edit(ownVm(id), run),
    reconcile: async (id, run) => await core.tasks.reconcile(ownVm(id), run),
  }
}
