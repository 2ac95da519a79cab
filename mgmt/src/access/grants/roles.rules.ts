import { PERMISSIONS, type Permission, ROLE_PERMISSIONS } from '../../core/api/permissions.ts'

/** Every role includes these: without them, the UI could show nothing and no task could be followed. */
export const IMPLIED: readonly Permission[] = ['self', 'projects:read', 'tasks:read', 'events:read']

/** The permissions of which roles are made. */
export const GRANTABLE = PERMISSIONS.filter(each => each !== 'public' && !IMPLIED.includes(each))

/** The others only take effect in a grant on the installation. */
export const SCOPED: ReadonlySet<Permission> = new Set([
  ...IMPLIED,
  ...(['vms:read', 'vms:write', 'vms:power', 'vms:console', 'vms:purge', 'tasks:write'] as const),
  ...(['storage:read', 'volumes:write', 'networks:read', 'networks:write', 'backups:read', 'backups:restore'] as const),
])

const READ_FOR: Partial<Record<Permission, Permission>> = { 'volumes:write': 'storage:read' }

/** What a role with these permissions allows: whoever may change something may also see it. */
export function withImplied(permissions: readonly Permission[]): Set<Permission> {
  const reads = permissions.map(each => READ_FOR[each] ?? (each.replace(/:.*/, ':read') as Permission))
  return new Set([...IMPLIED, ...permissions, ...reads])
}

const role = (number: number, name: string, description: string, permissions: Iterable<Permission>) => {
  const included = new Set(permissions)
  return {
    id: `00000000-0000-7000-8000-00000000010${number}`,
    name,
    config: { description, permissions: GRANTABLE.filter(each => included.has(each)) },
  }
}

const { administrator, operator, viewer } = ROLE_PERMISSIONS

export const BUILT_IN_ROLES = [
  role(1, 'viewer', 'Sees VMs, storage, networks and backups', viewer),
  role(2, 'operator', 'A viewer who also starts and stops VMs, and opens their consoles', operator),
  role(3, 'vm-user', 'Sees only VMs, starts and stops them, and opens their consoles', [
    'vms:read',
    'vms:power',
    'vms:console',
    'tasks:write',
  ]),
  role(4, 'vm-administrator', 'Creates, changes, restores and deletes VMs, volumes and images', [
    ...operator,
    'vms:write',
    'volumes:write',
    'backups:restore',
  ]),
  role(5, 'backup-operator', 'A viewer who also manages and restores backups', [
    ...viewer,
    'backups:write',
    'backups:restore',
    'tasks:write',
  ]),
  role(6, 'auditor', 'A viewer who also reads the audit log and the settings', [
    ...viewer,
    'audit:read',
    'settings:read',
  ]),
  role(7, 'administrator', 'Manages everything within the scope of the grant', administrator),
]
