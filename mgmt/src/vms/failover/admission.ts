import type { StartingVm } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { hasReservations } from '../../model/resource-pools/admission.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import type { StartGate } from '../context/start-gate.ts'
import type { PlannedVm } from '../power/start.rules.ts'
import { type GateContext, isPortable } from './failover.context.ts'

/** Decides on one start at a time, so that each counts those before it. */
export function createAdmission(
  context: GateContext,
): Pick<StartGate, 'admit' | 'checkAdmission' | 'checkReservations'> {
  const admitted = new Set<StartingVm>()
  const inTurn = inTurns()

  const hasFailover = () => context.protection.activeGeneration() !== undefined
  const isAnythingReserved = async () => hasReservations(await readKind(context.core.store, resourcePoolKind).list())

  const isProtected = async ({ id = '', ...vm }: PlannedVm) =>
    hasFailover() &&
    vm.config.restartElsewhere !== false &&
    (context.protection.protectionOf(id)?.protected ?? (await isPortable(context, { ...vm, id })))
  const asStarting = async (vm: PlannedVm): Promise<StartingVm> => ({ ...vm, isProtected: await isProtected(vm) })
  const withAdmitted = async (vms: readonly PlannedVm[]) => [...admitted, ...(await Promise.all(vms.map(asStarting)))]

  const checkReservations: StartGate['checkReservations'] = async (vm, earlier = []) => {
    if (!(await isAnythingReserved())) return
    const reason = await context.placement.whyReserved(vm, await withAdmitted(earlier))
    if (reason === undefined) return
    throw new ApiError(
      'illegal_state',
      `Its host ${reason}. Shut down other VMs, or ask an administrator to reserve less.`,
    )
  }

  const checkAdmission: StartGate['checkAdmission'] = async (vm, earlier) => {
    await checkReservations(vm, earlier)
    if (!hasFailover()) return
    const reason = await context.placement.whyNotAdmitted(await asStarting(vm), await withAdmitted(earlier))
    if (reason !== undefined) throw new ApiError('illegal_state', reason)
  }

  return {
    checkReservations,
    checkAdmission,
    async admit(vm) {
      if (!hasFailover() && !(await isAnythingReserved())) return () => {}
      return await inTurn(async () => {
        await checkAdmission(vm, [])
        const starting = await asStarting(vm)
        admitted.add(starting)
        return () => void admitted.delete(starting)
      })
    },
  }
}
