/** All permissions. `public` needs no login; `self` needs a login and only affects the caller's own account. */
export const PERMISSIONS = [
  'public',
  'self',
  'vms:read',
  'vms:write',
  'vms:power',
  'vms:console',
  'vms:purge',
  'storage:read',
  'storage:write',
  'volumes:write',
  'networks:read',
  'networks:write',
  'backups:read',
  'backups:write',
  'backups:restore',
  'projects:read',
  'hosts:read',
  'hosts:power',
  'tasks:read',
  'tasks:write',
  'events:read',
  'audit:read',
  'logs:read',
  'settings:read',
  'settings:write',
] as const
export type Permission = (typeof PERMISSIONS)[number]

/** The role of a user or token in the whole installation, most privileged first. With `none`, only grants count. */
export const ROLES = ['administrator', 'operator', 'viewer', 'none'] as const
export type Role = (typeof ROLES)[number]

const READ: readonly Permission[] = [
  'self',
  'vms:read',
  'storage:read',
  'networks:read',
  'backups:read',
  'projects:read',
  'hosts:read',
  'tasks:read',
  'events:read',
]
const OPERATE: readonly Permission[] = [...READ, 'vms:power', 'vms:console', 'tasks:write']

/** Permissions per role. Operators use VMs; administrators change everything. */
export const ROLE_PERMISSIONS: Record<Role, ReadonlySet<Permission>> = {
  administrator: new Set(PERMISSIONS),
  operator: new Set(OPERATE),
  viewer: new Set(READ),
  none: new Set(['self']),
}

/** True when `role` has `permission`; everyone has `public`. */
export function may(role: Role | undefined, permission: Permission): boolean {
  if (permission === 'public') return true
  return role !== undefined && ROLE_PERMISSIONS[role].has(permission)
}
