import { builtIn, defineKind } from '../../core/kinds/declarations.ts'
import { AccessRoleConfig, GrantConfig, UserGroupConfig } from './grant.schema.ts'
import { BUILT_IN_ROLES } from './roles.rules.ts'

/** A joining host adopts the cluster's, as it does with users. */
const common = {
  scope: 'installation',
  restore: 'on-request',
  permissions: { read: 'settings:read', write: 'settings:write' },
} as const

export const roleKind = defineKind({
  ...common,
  name: 'roles',
  noun: 'role',
  config: AccessRoleConfig,
  builtIn: BUILT_IN_ROLES.map(({ id, name, config }) => builtIn(id, name, config)),
})

export const userGroupKind = defineKind({ ...common, name: 'user-groups', noun: 'group', config: UserGroupConfig })

export const grantKind = defineKind({
  ...common,
  name: 'grants',
  noun: 'grant',
  config: GrantConfig,
  protects: 'nothing',
  references: {
    roleId: { to: 'roles', ids: config => [config.roleId] },
    userGroupId: { to: 'user-groups', ids: config => [config.userGroupId] },
    projectId: { to: 'projects', ids: config => [config.projectId] },
    // Those who can delete these cannot see grants.
    folderId: { to: 'folders', ids: config => [config.folderId], weak: true },
    vmId: { to: 'vms', ids: config => [config.vmId], weak: true },
  },
})
