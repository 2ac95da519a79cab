import type { Core } from '../../core/api/ports.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { VmRecords } from '../vm.store.ts'

/** Passes the changes that the hypervisor reports on to clients, and to the workers that keep VMs in line. */
export function vmChanges(core: Pick<Core, 'events' | 'owns'>, records: VmRecords, observer: Pick<VmObserver, 'get'>) {
  const listeners: ((id: string) => unknown)[] = []
  const localIds = () => [...records.all()].filter(vm => core.owns(vm) || observer.get(vm.id)).map(({ id }) => id)
  return {
    follow(listener: (id: string) => unknown): void {
      listeners.push(listener)
      for (const id of localIds()) listener(id)
    },
    /** Without an id, all VMs may have changed. */
    notify(changedId: string | undefined): void {
      for (const id of changedId === undefined ? localIds() : [changedId]) {
        const record = records.find(id)
        if (record !== undefined && core.owns(record)) core.events.resource('vms', id, 'updated')
        for (const listener of listeners) listener(id)
      }
    },
  }
}
