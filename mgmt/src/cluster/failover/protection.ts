import { inTurns } from '../../core/lib/in-turn.ts'
import type { OwnVm } from '../../vms/failover/failover.port.ts'

/**
 * The latest verdict on each VM of this host, which its summary shows and the lease follows. Each update judges all VMs
 * afresh: a verdict also depends on snapshots, volumes, pools, images, networks and holds.
 */
export function createProtections(changed: (vmId: string) => void) {
  const reasons = new Map<string, string | null>()
  // An earlier update must not overwrite the result of a later one.
  const inTurn = inTurns()

  const update = async (vms: readonly OwnVm[]) => {
    const ids = new Set(vms.map(({ id }) => id))
    for (const id of reasons.keys()) if (!ids.has(id)) reasons.delete(id)
    for (const vm of vms) {
      const reason = await vm.whyUnprotected()
      if (reasons.get(vm.id) === reason) continue
      reasons.set(vm.id, reason)
      changed(vm.id)
    }
  }

  return {
    /** Null when others can start it; undefined when that is not known yet. */
    of: (vmId: string): string | null | undefined => reasons.get(vmId),
    update: (vms: readonly OwnVm[]): Promise<void> => inTurn(() => update(vms)),
    forget(): void {
      const ids = [...reasons.keys()]
      reasons.clear()
      ids.forEach(changed)
    },
  }
}
export type Protections = ReturnType<typeof createProtections>
