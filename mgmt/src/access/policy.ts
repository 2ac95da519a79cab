import type { Directory } from '../auth/directory.port.ts'
import { groupKey } from '../auth/external.rules.ts'
import type { Principal } from '../core/api/http.ts'
import { ROLE_PERMISSIONS, type Role } from '../core/api/permissions.ts'
import type { Core } from '../core/api/ports.ts'
import type { Kind, Resource } from '../core/kinds/declarations.ts'
import { followKind } from '../core/kinds/kind-reader.ts'
import { projectKind } from '../model/projects/project.kind.ts'
import { grantKind, roleKind, userGroupKind } from './grants/grant.kind.ts'
import type { GrantConfig, UserGroupConfig } from './grants/grant.schema.ts'
import { limitedBy, type Rights, rightsFrom, scopeIdOf } from './grants/rights.rules.ts'
import { withImplied } from './grants/roles.rules.ts'

export type Policy = Awaited<ReturnType<typeof followPolicy>>

/** Projects, roles, groups and grants in memory, from this host's copy of the store: checks need no quorum. */
export async function followPolicy(
  { store, log }: Pick<Core, 'store' | 'log'>,
  directory: Directory,
  signal: AbortSignal,
) {
  /** By everything that they depend on besides the records here. */
  const known = new Map<string, Rights>()
  /** When the next grant ends. Undefined after a change. */
  let knownUntil: number | undefined
  const inMemory = async <C>(kind: Kind<C>): Promise<ReadonlyMap<string, Resource<C>>> => {
    const all = new Map<string, Resource<C>>()
    const note = (id: string, resource: Resource<C> | undefined) => {
      if (resource === undefined) all.delete(id)
      else all.set(id, resource)
      knownUntil = undefined
    }
    await followKind(store, kind, note, { signal, log })
    return all
  }
  const [projects, roles] = [await inMemory(projectKind), await inMemory(roleKind)]
  const [groups, grants] = [await inMemory(userGroupKind), await inMemory(grantKind)]

  const endOf = ({ config }: Resource<GrantConfig>) => (config.expiresAt ? Date.parse(config.expiresAt) : Infinity)
  const current = () => [...grants.values()].filter(grant => endOf(grant) > Date.now())
  const forgetOutdated = () => {
    if (knownUntil !== undefined && knownUntil > Date.now()) return
    known.clear()
    knownUntil = current().reduce((first, grant) => Math.min(first, endOf(grant)), Infinity)
  }

  const grantsOfUser = (name: string) => {
    const external = new Set(directory.externalGroupsOf(name))
    const isMember = ({ users, externalGroups }: UserGroupConfig) =>
      users.includes(name) || externalGroups.some(group => external.has(groupKey(group)))
    const own = new Set([...groups.values()].flatMap(({ id, config }) => (isMember(config) ? id : [])))
    return current().filter(({ config }) => config.user === name || own.has(config.userGroupId ?? ''))
  }
  const grantsOfToken = (id: string) => current().filter(({ config }) => config.tokenId === id)

  const effectOf = ({ config }: Resource<GrantConfig>) => {
    const [role, scopeId] = [roles.get(config.roleId), scopeIdOf(config)]
    // A newer version may know other scopes.
    if (role === undefined || (scopeId === undefined && !config.installation)) return []
    return { permissions: withImplied(role.config.permissions), scopeId }
  }
  const rightsWith = (role: Role, subject: string, granted: () => Resource<GrantConfig>[]): Rights => {
    forgetOutdated()
    const key = `${role} ${subject}`
    const rights =
      known.get(key) ?? rightsFrom([{ permissions: ROLE_PERMISSIONS[role] }, ...granted().flatMap(effectOf)])
    known.set(key, rights)
    return rights
  }
  const ofUser = (name: string, role = directory.roleOfUser(name)): Rights =>
    role === undefined
      ? rightsFrom([])
      : rightsWith(role, JSON.stringify([name, directory.externalGroupsOf(name)]), () => grantsOfUser(name))

  return {
    projects,
    roles,
    groups,
    grants,
    grantsOfUser,
    grantsOfToken,
    expiring: () => [...grants.values()].filter(({ config }) => config.expiresAt),
    ofUser,
    rightsOf({ id, role, via }: Pick<Principal, 'id' | 'role' | 'via'>): Rights {
      if (via === 'session') return ofUser(id, role)
      const token = directory.token(id)
      const own = rightsWith(token?.role ?? role, id, () => grantsOfToken(id))
      if (token?.owner === undefined) return own
      return token.personal ? ofUser(token.owner) : limitedBy(own, ofUser(token.owner))
    },
  }
}
