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

type Verdicts = (hostId: string) => Verdict

/**
 * Reads the affinity rules, and the VMs that they concern, once. The result gives the verdict on each host for a VM;
 * undefined when no rule applies to it, and then it reads no list.
 */
export async function affinityOf(store: Store, views: () => Promise<readonly Vm[]>) {
  const all = await currentRules(store)
  const locate = async () => (await locatedVms(store, await views())).filter(vm => all.some(rule => concerns(rule, vm)))
  let located: Promise<LocatedVm[]> | undefined

  return async (vm: Candidate, incoming: () => Promise<readonly IncomingVm[]>): Promise<Verdicts | undefined> => {
    const rules = all.filter(rule => concerns(rule, vm))
    if (rules.length === 0) return undefined
    located ??= locate()
    const vms = withMigrations(await located, await incoming())
    return hostId => {
      const verdict = judgeHost(vm, hostId, rules, vms)
      // No refusal: if no host suits them all, one of them running is better than none.
      return { ...verdict, broken: verdict.broken + leftBehind(vm, hostId, all, vms) }
    }
  }
}

export const asCandidate = ({ id, hostId, projectId, config }: MovingVm): Candidate => ({
  id,
  hostId,
  projectId,
  tags: config.tags,
})

export function withVerdicts(capacities: HostCapacity[], verdicts: Verdicts | undefined): HostCapacity[] {
  if (verdicts === undefined) return capacities
  return capacities.map(capacity => {
    const { refusal, broken, later } = verdicts(capacity.id)
    return { ...capacity, problem: capacity.problem ?? refusal ?? null, broken: 2 * broken + later }
  })
}
