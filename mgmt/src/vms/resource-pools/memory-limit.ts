import { ApiError } from '../../core/api/errors.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Write } from '../../core/kinds/transaction.ts'
import { heldSizes } from '../../core/quotas/allocations.ts'
import type { Store } from '../../core/store/store.ts'
import { whyOverLimit } from '../../model/resource-pools/admission.rules.ts'
import { largerOf, type Size } from '../../model/resource-pools/held-size.rules.ts'
import { memorySentinel, resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { demandOf, type PoolNode, pathTo } from '../../model/resource-pools/tree.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/** Templates never run. */
export const demandsOf = (
  pools: readonly PoolNode[],
  vms: readonly Resource<VmConfig>[],
  held: ReadonlyMap<string, Size>,
) =>
  vms.filter(vm => !vm.config.template).map(vm => ({ ...demandOf(pools, vm), ...largerOf(vm.config, held.get(vm.id)) }))

/**
 * The part of a VM's commit that keeps its resource pools within their memory limits. Hosts have no swap space, so the
 * kernel could enforce a limit only by killing a guest.
 */
export async function withinMemoryLimit(
  store: Store,
  next: Resource<VmConfig>,
  before: Resource<VmConfig> | undefined,
): Promise<Write> {
  const pools = await readKind(store, resourcePoolKind).list()
  if (pools.length === 0) return {}
  const held = await heldSizes(store)
  const [wanted] = demandsOf(pools, [next], held)
  const [had] = demandsOf(pools, before ? [before] : [], held)
  if (wanted === undefined || (wanted.poolId === had?.poolId && wanted.memoryMiB <= had.memoryMiB)) return {}
  if (pathTo(pools, wanted.poolId).every(({ config }) => config.memoryLimitMiB === null)) return {}
  // Before the VMs are read, so that one that is added in between fails the commit.
  const sentinel = await openSingleton(store, memorySentinel).putting({})()
  const others = demandsOf(
    pools,
    (await readKind(store, vmKind).list()).filter(({ id }) => id !== next.id),
    await heldSizes(store),
  )
  const reason = whyOverLimit(pools, { before: had ? [...others, had] : others, after: [...others, wanted] })
  if (reason !== undefined) throw new ApiError('illegal_state', reason)
  return { ...sentinel, isContended: true }
}
