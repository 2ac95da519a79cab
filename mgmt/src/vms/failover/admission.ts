import type { StartingVm } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { StartGate } from '../context/start-gate.ts'
import { hasReservations } from '../resource-pools/admission.rules.ts'
import { resourcePoolKind } from '../resource-pools/resource-pool.kind.ts'
import type { StoredVm } from '../vm.store.ts'
import { type GateContext, isPortable } from './failover.context.ts'

/** Decides on one start at a time, so that each counts those before it. */
export function createAdmission(context: GateContext): Pick<StartGate, 'admit' | 'checkReservations'> {
  const admitted = new Set<StartingVm>()
  const inTurn = inTurns()

  const isProtected = async (vm: StoredVm) =>
    vm.config.restartElsewhere !== false &&
    (context.protection.protectionOf(vm.id)?.protected ?? (await isPortable(context, vm)))

  const isAnythingReserved = async () => hasReservations(await readKind(context.core.store, resourcePoolKind).list())

  const checkReservations = async (vm: StoredVm) => {
    if (!(await isAnythingReserved())) return
    const reason = await context.placement.whyReserved(vm, [...admitted])
    if (reason === undefined) return
    throw new ApiError(
      'illegal_state',
      `Its host ${reason}. Shut down other VMs, or ask an administrator to reserve less.`,
    )
  }

  return {
    checkReservations,
    async admit(vm) {
      const hasFailover = context.protection.activeGeneration() !== undefined
      if (!hasFailover && !(await isAnythingReserved())) return () => {}
      return await inTurn(async () => {
        await checkReservations(vm)
        const starting = { id: vm.id, isProtected: hasFailover && (await isProtected(vm)) }
        const reason = hasFailover ? await context.placement.whyNotAdmitted(starting, [...admitted]) : undefined
        if (reason !== undefined) throw new ApiError('illegal_state', reason)
        admitted.add(starting)
        return () => void admitted.delete(starting)
      })
    },
  }
}
