import { RuleName } from '../../core/api/common.schema.ts'
import { defineKind } from '../../core/kinds/declarations.ts'
import { tagProjectsReference } from '../../model/projects/tag-projects.rules.ts'
import { PlacementRuleConfig } from './affinity.schema.ts'

export const affinityRuleKind = defineKind({
  name: 'placement-rules',
  noun: 'affinity rule',
  scope: 'cluster',
  key: 'settings/placement-rule-',
  nameSchema: RuleName,
  restore: 'preselected',
  config: PlacementRuleConfig,
  permissions: { read: 'hosts:read', write: 'settings:write' },
  protects: 'nothing',
  references: { vmIds: { to: 'vms', ids: config => config.vmIds, weak: true }, projectIds: tagProjectsReference },
})
