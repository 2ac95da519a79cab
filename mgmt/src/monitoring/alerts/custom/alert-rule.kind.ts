import { RuleName } from '../../../core/api/common.schema.ts'
import { defineKind } from '../../../core/kinds/declarations.ts'
import { tagProjectsReference } from '../../../model/projects/tag-projects.rules.ts'
import { AlertRuleConfig } from './alert-rule.schema.ts'

export const alertRuleKind = defineKind({
  name: 'alert-rules',
  noun: 'alert rule',
  scope: 'installation',
  nameSchema: RuleName,
  restore: 'preselected',
  config: AlertRuleConfig,
  permissions: { read: 'hosts:read', write: 'settings:write' },
  protects: 'nothing',
  references: {
    vmIds: { to: 'vms', ids: config => config.vmIds, weak: true },
    poolIds: { to: 'pools', ids: config => config.poolIds, weak: true },
    projectIds: tagProjectsReference,
  },
})
