import type { AccessRole, Grant } from '../../../../mgmt/api-types.ts'

export type GrantablePermission = AccessRole['config']['permissions'][number]

export const PERMISSION_LABELS: Partial<Record<GrantablePermission, string>> = {
  'vms:read': 'View VMs',
  'vms:write': 'Manage VMs',
  'vms:power': 'Start and stop VMs',
  'vms:console': 'Open consoles',
  'vms:purge': 'Delete for good from the recycle bin',
  'storage:read': 'View storage',
  'volumes:write': 'Manage volumes and images',
  'storage:write': 'Manage pools and erase disks',
  'networks:read': 'View networks',
  'networks:write': 'Manage networks',
  'backups:read': 'View backups',
  'backups:write': 'Manage backups',
  'backups:restore': 'Restore backups',
  'hosts:read': 'View hosts',
  'hosts:power': 'Reboot and power off hosts',
  'tasks:write': 'Cancel tasks',
  'audit:read': 'Read the audit log',
  'logs:read': 'Read host logs',
  'settings:read': 'View settings',
  'settings:write': 'Manage settings and permissions',
}

export function permissionsText(permissions: readonly string[]): string {
  const all = Object.entries(PERMISSION_LABELS)
  const labels = all.flatMap(([permission, label]) => (permissions.includes(permission) ? label : []))
  return labels.length === all.length ? 'Everything' : labels.join(', ')
}

const NOUNS: Record<string, string> = {
  users: 'user',
  'user-groups': 'group',
  tokens: 'token',
  projects: 'project',
  folders: 'folder',
  vms: 'VM',
}

/** A subject or a scope: "group developers", "project shop". */
export const refText = (ref: Grant['state']['scope']): string =>
  ref === null ? 'the installation' : `${NOUNS[ref.kind]} ${ref.name}`

/** "folder shop / office / web": names are unique only within their project and folder. */
export const scopeText = ({ scope, scopePath }: Pick<Grant['state'], 'scope' | 'scopePath'>): string =>
  refText(scope && { ...scope, name: [...scopePath, scope.name].join(' / ') })
