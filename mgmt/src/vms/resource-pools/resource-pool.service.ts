import { invalidField } from '../../core/api/invalid-field.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { heldSizes } from '../../core/quotas/allocations.ts'
import { whyNotReservable } from '../../model/resource-pools/admission.rules.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { type Demand, MAX_DEPTH, pathTo, totals } from '../../model/resource-pools/tree.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { demandsOf } from './memory-limit.ts'

export function createResourcePoolService(core: ResourceCore, capacity: () => Promise<Omit<Demand, 'poolId'>>) {
  const reader = readKind(core.store, resourcePoolKind)
  return createResourceService(core, resourcePoolKind, {
    limit: { max: 500, advice: 'Delete unused ones, or let projects share one.' },

    async view(shown) {
      const pools = await reader.list()
      const demands = demandsOf(pools, await readKind(core.store, vmKind).list(), await heldSizes(core.store))
      const vms = totals(pools, demands, () => 1)
      const cpus = totals(pools, demands, vm => vm.cpus)
      const memory = totals(pools, demands, vm => vm.memoryMiB)
      return asStored(shown).map(pool => ({
        ...pool,
        state: { vms: vms(pool.id), cpus: cpus(pool.id), memoryMiB: memory(pool.id) },
      }))
    },

    async check(next) {
      const before = await reader.list()
      const others = before.filter(({ id }) => id !== next.id)
      const parents = pathTo(others, next.config.parentId)
      if (parents.length >= MAX_DEPTH)
        throw invalidField('parentId', `Resource pools can be nested ${MAX_DEPTH} levels deep. Choose another parent.`)
      const rival = others.find(({ config }) => config.projectIds.some(id => next.config.projectIds.includes(id)))
      if (rival !== undefined)
        throw invalidField(
          'projectIds',
          `One of these projects uses the resource pool "${rival.name}". Remove it there first.`,
        )
      const problem = whyNotReservable({ before, after: [...others, next] }, await capacity())
      if (problem !== undefined) throw invalidField(problem.field, problem.message)
      return parents
    },
  })
}
