import type { StartingVm } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { StartGate } from '../power/start-gate.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, isPortable } from './failover.context.ts'

/** Decides on one start at a time, so that each counts those before it. */
export function createAdmission(context: FailoverContext): StartGate['admit'] {
  const admitted = new Set<StartingVm>()
  const inTurn = inTurns()

  const isProtected = async (vm: StoredVm) =>
    vm.config.restartElsewhere !== false &&
    (context.protection().protectionOf(vm.id)?.protected ?? (await isPortable(context, vm)))

  return async vm => {
    if (context.protection().activeGeneration() === undefined) return () => {}
    return await inTurn(async () => {
      const starting = { id: vm.id, isProtected: await isProtected(vm) }
      const reason = await context.placement().whyNotAdmitted(starting, [...admitted])
      if (reason !== undefined) throw new ApiError('illegal_state', reason)
      admitted.add(starting)
      return () => void admitted.delete(starting)
    })
  }
}
