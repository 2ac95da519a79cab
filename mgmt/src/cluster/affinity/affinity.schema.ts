import { z } from 'zod'
import { Id, Name, RuleName, Timestamp } from '../../core/api/common.schema.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { newTagProjects, tagProjects } from '../../model/projects/tag-projects.schema.ts'
import { TagsInput } from '../../model/vms/vm.schema.ts'

export const RULE_LIMITS = { rules: 200, vms: 200, hosts: 64 } as const

export const PlacementRuleType = z.enum(['apart', 'together', 'hosts'])
export type PlacementRuleType = z.infer<typeof PlacementRuleType>

const settings = {
  type: PlacementRuleType.meta({
    description:
      'apart (anti-affinity): each VM on a different host; together: all on the same host; hosts: only on the hosts in `hostIds`',
  }),
  strength: z.enum(['must', 'should']).meta({
    description:
      'must: VMs are never started or migrated in violation of the rule; should: it is violated only if no other host can run the VM',
  }),
  enabled: z.boolean(),
  vmIds: z.array(Id).max(RULE_LIMITS.vms),
  tags: z
    .array(z.string().min(1).max(LIMITS.tags.length))
    .max(LIMITS.tags.max)
    .meta({ description: 'the rule also applies to VMs with any of these tags' }),
  tagProjects,
  hostIds: z.array(Id).max(RULE_LIMITS.hosts).meta({ description: 'only for the type `hosts`' }),
  zones: z
    .array(Name)
    .max(RULE_LIMITS.hosts)
    .optional()
    .meta({ description: 'only for the type `hosts`: also allows all hosts of these zones' }),
  scope: z
    .enum(['host', 'zone'])
    .optional()
    .meta({ description: 'zone: `apart` and `together` apply to zones instead of hosts' }),
}

export const PlacementRuleConfig = z.strictObject(settings)
export type PlacementRuleConfig = z.infer<typeof PlacementRuleConfig>

export const PlacementRuleProblem = z.strictObject({
  reason: z.string().meta({ description: 'how the rule is violated' }),
  advice: z.string().meta({ description: 'recommended action' }),
})
export type PlacementRuleProblem = z.infer<typeof PlacementRuleProblem>

/** Where VMs of a cluster may run. */
export const PlacementRule = z.strictObject({
  id: Id,
  name: RuleName,
  config: PlacementRuleConfig,
  state: z.strictObject({
    vms: z.number().int().meta({ description: 'VMs that it applies to, including those that are off' }),
    problems: z.array(PlacementRuleProblem).meta({ description: 'empty while the rule is satisfied' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type PlacementRule = z.infer<typeof PlacementRule>

const RuleTags = TagsInput.meta({ description: settings.tags.description })

export const PlacementRuleCreate = z.strictObject({
  name: RuleName,
  type: settings.type,
  strength: settings.strength.default('should'),
  enabled: settings.enabled.default(true),
  vmIds: settings.vmIds.default([]),
  tags: RuleTags.default([]),
  tagProjects: newTagProjects,
  hostIds: settings.hostIds.default([]),
  zones: settings.zones,
  scope: settings.scope,
})
export type PlacementRuleCreate = z.infer<typeof PlacementRuleCreate>

export const PlacementRuleUpdate = z.strictObject({
  name: RuleName.optional(),
  type: settings.type.optional(),
  strength: settings.strength.optional(),
  enabled: settings.enabled.optional(),
  vmIds: settings.vmIds.optional(),
  tags: RuleTags.optional(),
  tagProjects,
  hostIds: settings.hostIds.optional(),
  zones: settings.zones,
  scope: settings.scope,
})
export type PlacementRuleUpdate = z.infer<typeof PlacementRuleUpdate>
