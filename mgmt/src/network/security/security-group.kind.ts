import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { defineKind } from '../../core/kinds/declarations.ts'
import { SecurityGroupConfig } from './security-group.schema.ts'

export const securityGroupKind = defineKind({
  name: 'security-groups',
  noun: 'security group',
  scope: 'shared',
  restore: 'preselected',
  config: SecurityGroupConfig,
  inProjects: true,
  permissions: { read: 'networks:read', write: 'networks:write' },
  protects: 'filter',
  references: {
    vmIds: { to: 'vms', ids: config => config.vmIds, weak: true },
    projectIds: {
      to: 'projects',
      ids: config => (config.mandatory?.projectIds ?? []).filter(id => id !== DEFAULT_PROJECT_ID),
    },
    rules: {
      to: 'security-groups',
      ids: config => config.rules.map(({ peer }) => (peer.type === 'group' ? peer.securityGroupId : undefined)),
    },
  },
})
