import type { Vm } from '../../../../../mgmt/api-types.ts'
import { concerns, type Rule } from '../../../../../mgmt/src/cluster/affinity/affinity.rules.ts'
import { nameSome } from '../../../../../mgmt/src/core/lib/name-some.ts'

/** The hard rules that keep migrating VMs on one host with VMs that stay. */
export function tieWarnings(movingIds: readonly string[], all: readonly Vm[], rules: readonly Rule[]): string[] {
  const ties = rules.filter(
    ({ config }) => config.type === 'together' && config.strength === 'must' && config.scope !== 'zone',
  )
  return ties.flatMap(rule => {
    const isTied = (vm: Vm) => concerns(rule, { id: vm.id, projectId: vm.projectId, tags: vm.config.tags })
    const leaving = all.filter(vm => isTied(vm) && movingIds.includes(vm.id))
    const staying = all.filter(
      vm => isTied(vm) && !movingIds.includes(vm.id) && leaving.some(({ state }) => state.hostId === vm.state.hostId),
    )
    const [first, second] = [leaving, staying].map(vms => nameSome(vms.map(({ name }) => name)))
    if (staying.length === 0) return []
    return `The rule "${rule.name}" keeps ${first} together with ${second}. It is broken until you also migrate ${second}.`
  })
}
