import type { Batch } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, volumeIdsOf } from './failover.context.ts'
import type { PreviewedVm, TakeOverPreviewPort } from './failover.port.ts'
import type { FirmwareStates } from './firmware-states.ts'
import { incomingOf, type Reassignment } from './reassignment.ts'

type Context = Pick<FailoverContext, 'records' | 'tools'>

/** What a VM would lack on every other host after these have failed. */
async function whyIncomplete(
  { tools: { storage } }: Context,
  firmware: Pick<FirmwareStates, 'isMissing'>,
  vm: StoredVm,
  downIds: readonly string[],
): Promise<string | undefined> {
  for (const poolId of new Set(volumeIdsOf(vm).flatMap(id => storage.describeVolume(id)?.poolId ?? []))) {
    const reason = await storage.whyLostWith(poolId, downIds)
    if (reason !== undefined) return reason
  }
  return (await firmware.isMissing(vm)) ? 'The state of its TPM has not been copied to the other hosts.' : undefined
}

/** A dry run of `takeOver`: the same choice of hosts, without the commit. */
export const takeOverPreview =
  (
    context: Context,
    reassignment: Pick<Reassignment, 'targetOf'>,
    firmware: Pick<FirmwareStates, 'isMissing'>,
  ): TakeOverPreviewPort['previewTakeOver'] =>
  async (vmIds, downIds) => {
    const batch: Batch = { planned: [] }
    const results: PreviewedVm[] = []
    const vms = vmIds.flatMap(id => context.records.find(id) ?? [])
    for await (const vm of inSlices(vms, 1)) {
      const { id, name } = vm
      const lack = downIds && (await whyIncomplete(context, firmware, vm, downIds))
      if (lack !== undefined) {
        results.push({ id, name, targetId: null, reason: lack })
        continue
      }
      try {
        const target = await reassignment.targetOf(vm, { start: true, downIds }, batch)
        batch.planned.push(incomingOf(vm, target.id, true))
        results.push({ id, name, targetId: target.id, reason: null })
      } catch (error) {
        if (!(error instanceof ApiError) || error.code !== 'illegal_state') throw error
        const why = error.message.replace(`"${name}" cannot be migrated: `, 'No host can take it: ')
        results.push({ id, name, targetId: null, reason: why })
      }
    }
    return results
  }
