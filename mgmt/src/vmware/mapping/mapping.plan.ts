import { planDatastores, planDisks } from './datastores.rules.ts'
import { planRules } from './drs.rules.ts'
import { planFolders, planResourcePools, planTags } from './groups.rules.ts'
import { type MappingInput, optionsOf } from './mapping.rules.ts'
import type { VmwareMapping } from './mapping.schema.ts'
import { planPortGroups } from './networks.rules.ts'

export type MappingPlan = ReturnType<typeof planMapping>

/** What applying a mapping does. Throws `invalid_request` for a choice that cannot be followed. */
export const planMapping = (input: MappingInput) => ({
  options: optionsOf(input),
  portGroups: planPortGroups(input),
  datastores: planDatastores(input),
  disks: planDisks(input),
  folders: planFolders(input),
  tags: planTags(input),
  resourcePools: planResourcePools(input),
  rules: planRules(input),
})

const itemsOf = <Item>(plans: readonly { item: Item }[]) => plans.map(({ item }) => item)

export const viewOf = ({ options, ...plan }: MappingPlan, appliedAt: string | null): VmwareMapping => ({
  appliedAt,
  ...options,
  ...plan,
  portGroups: itemsOf(plan.portGroups),
  folders: itemsOf(plan.folders),
  resourcePools: itemsOf(plan.resourcePools),
  rules: itemsOf(plan.rules),
})
