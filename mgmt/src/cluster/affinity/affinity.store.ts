import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { memberStore } from '../membership/member.store.ts'
import { affinityRuleKind } from './affinity.kind.ts'
import { type Rule, withZones } from './affinity.rules.ts'

/** All affinity rules, with the current zones of the hosts. */
export async function currentRules(store: Store): Promise<Rule[]> {
  const rules = await readKind(store, affinityRuleKind).list()
  if (rules.length === 0) return []
  const zones = await memberStore(store).zones()
  return rules.map(rule => withZones(rule, zones))
}
