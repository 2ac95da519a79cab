import type { Store } from '../../core/store/store.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import {
  type Candidate,
  concerns,
  judgeHost,
  type LocatedVm,
  leftBehind,
  type Verdict,
} from '../affinity/affinity.rules.ts'
import { currentRules } from '../affinity/affinity.store.ts'
import { locatedVms } from '../affinity/located-vms.ts'
import type { IncomingVm, MovingVm } from './placement.port.ts'
import type { HostCapacity } from './placement.rules.ts'

/** A VM that is being migrated is on both hosts: it may still stay where it is. */
function withMigrations(vms: readonly LocatedVm[], incoming: readonly IncomingVm[]): LocatedVm[] {
  const byVm = Map.groupBy(incoming, ({ vmId }) => vmId)
  return vms.flatMap(vm => {
    const targets = (byVm.get(vm.id) ?? []).map(({ hostId, isOn = true }) => ({ ...vm, hostId, isOn }))
    if (targets.length === 0) return [vm]
    return targets.some(({ hostId }) => hostId === vm.hostId) ? targets : [{ ...vm, isLeaving: true }, ...targets]
  })
}

/** The verdict of the affinity rules on each host for a VM; undefined when no rule applies to it. */
export async function verdictsFor(
  store: Store,
  vm: Candidate,
  lists: () => Promise<{ vms: readonly Vm[]; incoming: readonly IncomingVm[] }>,
): Promise<((hostId: string) => Verdict) | undefined> {
  const all = await currentRules(store)
  const rules = all.filter(rule => concerns(rule, vm))
  if (rules.length === 0) return undefined
  const { vms: views, incoming } = await lists()
  const vms = withMigrations(await locatedVms(store, views), incoming)
  return hostId => {
    const verdict = judgeHost(vm, hostId, rules, vms)
    // No refusal: if no host suits them all, one of them running is better than none.
    return { ...verdict, broken: verdict.broken + leftBehind(vm, hostId, all, vms) }
  }
}

export const candidate = ({ id, hostId, projectId, config }: MovingVm): Candidate => ({
  id,
  hostId,
  projectId,
  tags: config.tags,
})

/** Adds the verdict of the affinity rules to each host. */
export async function withRules(
  store: Store,
  vm: Candidate | MovingVm,
  {
    capacities,
    ...lists
  }: { capacities: readonly HostCapacity[]; vms: readonly Vm[]; incoming: readonly IncomingVm[] },
): Promise<HostCapacity[]> {
  const judge = await verdictsFor(store, 'config' in vm ? candidate(vm) : vm, async () => lists)
  if (judge === undefined) return [...capacities]
  return capacities.map(capacity => {
    const { refusal, broken, later } = judge(capacity.id)
    return { ...capacity, problem: capacity.problem ?? refusal ?? null, broken: 2 * broken + later }
  })
}
