import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { LocatedVm } from './affinity.rules.ts'

const OFF = ['off', 'crashed', 'unknown']

/**
 * All VMs with their hosts. The records know first where a VM is. `views` say whether it is on; its previous host may
 * still list one that has just moved.
 */
export async function locatedVms(
  store: Store,
  views: readonly { id: string; state: { hostId: string; power: string; phase: string } }[],
): Promise<LocatedVm[]> {
  const isOff = new Set(
    views.flatMap(({ id, state: { hostId, power, phase } }) =>
      OFF.includes(power) && phase !== 'creating' ? [`${hostId} ${id}`] : [],
    ),
  )
  return (await readKind(store, vmKind).list()).map(({ id, name, hostId, projectId, config: { tags } }) => ({
    id,
    projectId,
    name,
    tags,
    hostId,
    isOn: !isOff.has(`${hostId} ${id}`),
  }))
}
