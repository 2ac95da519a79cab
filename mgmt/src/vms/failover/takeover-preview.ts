import { setImmediate as nextTurn } from 'node:timers/promises'
import type { IncomingVm } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { FailoverContext } from './failover.context.ts'
import type { PreviewedVm, TakeOverPreviewPort } from './failover.port.ts'
import { incomingOf, type Reassignment } from './reassignment.ts'

/** A dry run of `takeOver`: the same choice of hosts, without the commit. */
export const takeOverPreview =
  (
    { records }: Pick<FailoverContext, 'records'>,
    reassignment: Pick<Reassignment, 'targetOf'>,
  ): TakeOverPreviewPort['previewTakeOver'] =>
  async (vmIds, downIds) => {
    const planned: IncomingVm[] = []
    const results: PreviewedVm[] = []
    for (const vm of vmIds.flatMap(id => records.find(id) ?? [])) {
      const { id, name } = vm
      try {
        const target = await reassignment.targetOf(vm, { start: true, downIds }, planned)
        planned.push(incomingOf(vm, target.id, true))
        results.push({ id, name, targetId: target.id, reason: null })
      } catch (error) {
        if (!(error instanceof ApiError) || error.code !== 'illegal_state') throw error
        const why = error.message.replace(`"${name}" cannot be migrated: `, 'No host can take it: ')
        results.push({ id, name, targetId: null, reason: why })
      }
      // Each choice looks at all VMs of the cluster, and must not hold up other requests.
      await nextTurn()
    }
    return results
  }
