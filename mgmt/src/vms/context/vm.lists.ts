import { mapInSlices } from '../../core/lib/in-slices.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** The VMs of this host. */
export interface VmLists {
  list(): Vm[]
  /** The same without holding up other requests. */
  views(): Promise<Vm[]>
  /** As they are stored; `view` adds their state. Throws `unavailable` until they are read. */
  records(): StoredVm[]
  view(record: StoredVm): Vm
}

export function vmLists({ core, records, view }: Pick<VmContext, 'core' | 'records' | 'view'>): VmLists {
  const own = () => [...records.all()].filter(core.owns)
  return {
    list: () => own().map(view),
    views: () => mapInSlices(own(), 500, view),
    records: () => [...records.complete()].filter(core.owns),
    view,
  }
}
