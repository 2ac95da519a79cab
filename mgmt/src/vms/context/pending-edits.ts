import type { Core } from '../../core/api/ports.ts'
import { lastEditOf } from '../cloud-init/adapters.rules.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { StoredVm } from '../vm.store.ts'

export type PendingEdits = ReturnType<typeof createPendingEdits>

/** Which running guests lack an edit of their cloud-init settings. After a restart or a migration, their agents tell again. */
export function createPendingEdits({ events }: Pick<Core, 'events'>, observer: Pick<VmObserver, 'get'>) {
  const applied = new Map<string, number>()
  return {
    isPending({ id, config }: Pick<StoredVm, 'id' | 'config'>): boolean {
      const observed = observer.get(id)
      if (config.cloudInit === undefined || !observed?.live || observed.startedAt === null) return false
      return lastEditOf(config) > observed.startedAt && lastEditOf(config) !== applied.get(id)
    },
    noteApplied({ id, config }: StoredVm): void {
      applied.set(id, lastEditOf(config))
      events.resource('vms', id, 'updated')
    },
    forget: (id: string): void => void applied.delete(id),
  }
}
