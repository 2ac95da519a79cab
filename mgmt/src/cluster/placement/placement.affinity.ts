import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import type { Vm } from '../../vms/vm.schema.ts'
import { affinityRuleKind } from '../affinity/affinity.kind.ts'
import { type Candidate, concerns, judgeHost, type Verdict } from '../affinity/affinity.rules.ts'
import { locatedVms } from '../affinity/located-vms.ts'
import type { MovingVm } from './placement.port.ts'
import type { HostCapacity } from './placement.rules.ts'

/** The verdict of the affinity rules on each host for a VM; undefined when no rule applies to it. */
export async function verdictsFor(
  store: Store,
  vm: Candidate,
  views: () => Promise<readonly Vm[]>,
): Promise<((hostId: string) => Verdict) | undefined> {
  const rules = (await readKind(store, affinityRuleKind).list()).filter(rule => concerns(rule, vm))
  if (rules.length === 0) return undefined
  const vms = await locatedVms(store, await views())
  return hostId => judgeHost(vm, hostId, rules, vms)
}

export const candidate = ({ id, hostId, config }: MovingVm): Candidate => ({ id, hostId, tags: config.tags })

/** Adds the verdict of the affinity rules to each host. */
export async function withRules(
  store: Store,
  vm: Candidate | MovingVm,
  { capacities, vms }: { capacities: readonly HostCapacity[]; vms: readonly Vm[] },
): Promise<HostCapacity[]> {
  const judge = await verdictsFor(store, 'config' in vm ? candidate(vm) : vm, async () => vms)
  if (judge === undefined) return [...capacities]
  return capacities.map(capacity => {
    const { refusal, broken, later } = judge(capacity.id)
    return { ...capacity, problem: capacity.problem ?? refusal ?? null, broken: 2 * broken + later }
  })
}
