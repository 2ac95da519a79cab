import { PERMISSIONS, type Permission } from '../../core/api/permissions.ts'
import type { GrantConfig } from './grant.schema.ts'
import { SCOPED } from './roles.rules.ts'

/** The ids of a resource and of all that contains it: its VM, its folders, its project. Empty for the installation. */
export type Path = readonly string[]

export interface Rights {
  allows(permission: Permission, path: Path): boolean
  /** The projects, folders and VMs with a grant of this permission. For a token, `allows` has to confirm each. */
  scopesOf(permission: Permission): ReadonlySet<string>
}

/** Undefined for the installation. */
export const scopeIdOf = (scope: Pick<GrantConfig, 'projectId' | 'folderId' | 'vmId'>): string | undefined =>
  scope.vmId ?? scope.folderId ?? scope.projectId

const NOWHERE: ReadonlySet<string> = new Set()

/** Grants only add, and are inherited downwards. */
export function rightsFrom(
  grants: readonly { permissions: Iterable<Permission>; scopeId?: string | undefined }[],
): Rights {
  const everywhere = new Set<Permission>()
  const scopes = new Map<Permission, Set<string>>()
  for (const { permissions, scopeId } of grants) {
    for (const permission of permissions) {
      if (scopeId === undefined) everywhere.add(permission)
      else if (SCOPED.has(permission))
        scopes.set(permission, (scopes.get(permission) ?? new Set<string>()).add(scopeId))
    }
  }
  return {
    allows(permission, path) {
      if (everywhere.has(permission)) return true
      const granted = scopes.get(permission)
      return granted !== undefined && path.some(id => granted.has(id))
    },
    scopesOf: permission => scopes.get(permission) ?? NOWHERE,
  }
}

const limited = new WeakMap<Rights, { owner: Rights; both: Rights }>()

/** What both allow: a token never exceeds its owner. The same two give the same object, by which more can be cached. */
export function limitedBy(own: Rights, owner: Rights): Rights {
  const known = limited.get(own)
  if (known?.owner === owner) return known.both
  const both: Rights = {
    allows: (permission, path) => own.allows(permission, path) && owner.allows(permission, path),
    scopesOf: permission => own.scopesOf(permission).union(owner.scopesOf(permission)),
  }
  limited.set(own, { owner, both })
  return both
}

const reaches = new WeakMap<Rights, string>()

/** The same text for rights that allow the same. */
export function reachOf(rights: Rights): string {
  const whereAllowed = (permission: Permission) =>
    rights.allows(permission, []) || [...rights.scopesOf(permission)].sort()
  const reach = reaches.get(rights) ?? JSON.stringify(PERMISSIONS.map(whereAllowed))
  reaches.set(rights, reach)
  return reach
}
