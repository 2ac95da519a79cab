import type { Directory } from '../../auth/directory.port.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { notFound } from '../../core/api/errors.ts'
import type { Principal } from '../../core/api/http.ts'
import { PERMISSIONS, type Permission, type Role } from '../../core/api/permissions.ts'
import type { Inventory } from '../inventory.ts'
import type { Policy } from '../policy.ts'
import type { EffectiveAccess } from './grant.schema.ts'
import type { GrantServices } from './grant.service.ts'
import { type Path, scopeIdOf } from './rights.rules.ts'
import { GRANTABLE } from './roles.rules.ts'

export type EffectiveService = ReturnType<typeof createEffectiveService>

/** Who can do what, and why. It asks the same rights as the access check does. */
export function createEffectiveService(
  policy: Policy,
  inventory: Inventory,
  directory: Directory,
  describe: GrantServices['describe'],
) {
  const pathOf = async (id: string) => {
    await inventory.load()
    const item = await inventory.read(id)
    return item && inventory.pathOf(item)
  }

  const accessOf = (subject: ResourceRef, role: Role | undefined, path: Path): EffectiveAccess[] => {
    if (role === undefined) return []
    const token = subject.kind === 'tokens' ? directory.token(subject.id) : undefined
    const rights = policy.rightsOf({ id: subject.id, role, via: token ? 'token' : 'session' })
    const permissions = GRANTABLE.filter(each => rights.allows(each, path))
    if (permissions.length === 0) return []
    const user = token ? token.personal && token.owner : subject.id
    const granted = (user ? policy.grantsOfUser(user) : policy.grantsOfToken(subject.id))
      .filter(({ config }) => config.installation || path.includes(scopeIdOf(config) ?? ''))
      .map(({ id, config }) => {
        const { subject: holder, ...reason } = describe(config)
        return { ...reason, grantId: id, through: holder.id === subject.id ? null : holder }
      })
    const ownRole = token && !token.personal ? token.role : role
    const own = ownRole === 'none' ? [] : [{ role: ownRole, scope: null, scopePath: [], grantId: null, through: null }]
    return [{ subject, permissions, reasons: [...own, ...granted] }]
  }

  return {
    /** Without an id, on the installation. */
    async on(id: string | undefined): Promise<EffectiveAccess[]> {
      const path = id === undefined ? [] : await pathOf(id)
      if (path === undefined) throw notFound('project, folder or VM', id ?? '')
      const users = directory
        .userNames()
        .flatMap(name => accessOf({ kind: 'users', id: name, name }, directory.roleOfUser(name), path))
      const tokens = directory
        .tokenIds()
        .flatMap(id =>
          accessOf({ kind: 'tokens', id, name: directory.token(id)?.name ?? '' }, directory.roleOfToken(id), path),
        )
      return [...users, ...tokens]
    },

    /** The same for a resource that is hidden as for one that does not exist. */
    async ofCaller(principal: Principal, resourceId: string): Promise<Permission[]> {
      const [path = [], rights] = [await pathOf(resourceId), policy.rightsOf(principal)]
      return PERMISSIONS.filter(each => rights.allows(each, path))
    },

    ofUser(name: string) {
      const rights = policy.ofUser(name)
      return {
        permissions: PERMISSIONS.filter(each => rights.allows(each, [])),
        scopedPermissions: PERMISSIONS.filter(each => !rights.allows(each, []) && rights.scopesOf(each).size > 0),
      }
    },
  }
}
