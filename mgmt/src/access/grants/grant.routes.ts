import type { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import type { CreateBody } from '../../core/kinds/resource.service.ts'
import type { EffectiveService } from './effective.service.ts'
import {
  AccessRole,
  AccessRoleCreate,
  AccessRoleUpdate,
  EffectiveAccessList,
  EffectiveAccessQuery,
  Grant,
  type GrantConfig,
  GrantCreate,
  GrantUpdate,
  OwnPermissions,
  OwnPermissionsQuery,
  UserGroup,
  UserGroupCreate,
  UserGroupUpdate,
} from './grant.schema.ts'
import type { GrantServices } from './grant.service.ts'
import { scopeIdOf } from './rights.rules.ts'

const tag = 'permissions'

const effectiveRoutes =
  (effective: EffectiveService): Routes =>
  api => {
    const { route } = operationsOf(api, 'permissions')

    route('GET /effective-access', {
      operationId: 'listEffectiveAccess',
      summary: 'List who can do what on the installation, a project, a folder or a VM, and why',
      query: EffectiveAccessQuery,
      response: EffectiveAccessList,
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'any',
      run: async ({ query }) =>
        paginate(await effective.on(scopeIdOf(query)), query, ({ subject }) => `${subject.name} ${subject.kind}`),
    })

    route('GET /account/permissions', {
      operationId: 'getOwnPermissions',
      summary: 'Get your permissions on a resource',
      query: OwnPermissionsQuery,
      response: OwnPermissions,
      permission: 'self',
      sites: 'open',
      run: async ({ request: { principal }, query }) => ({
        permissions: principal ? await effective.ofCaller(principal, query.resourceId) : [],
      }),
    })
  }

export const grantRoutes = (
  { roles, groups, grants, revokeOrphans }: GrantServices,
  effective: EffectiveService,
): Routes[] => [
  resourceRoutes(roles, {
    tag,
    item: AccessRole,
    create: AccessRoleCreate,
    update: AccessRoleUpdate,
    sites: 'read-only',
    checkDeletion: revokeOrphans,
    previewsDeletion: true,
  }),
  resourceRoutes(groups, {
    tag,
    item: UserGroup,
    create: UserGroupCreate,
    update: UserGroupUpdate,
    previewsDeletion: true,
    sites: 'read-only',
  }),
  resourceRoutes(grants, {
    tag,
    item: Grant,
    // The service generates a missing name.
    create: GrantCreate as z.ZodType<CreateBody<GrantConfig>>,
    update: GrantUpdate,
    sites: 'read-only',
    summaries: { create: 'Grant a role to a user, group or token', delete: 'Revoke a grant' },
  }),
  effectiveRoutes(effective),
]
