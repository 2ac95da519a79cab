import { ROLES } from '../core/api/permissions.ts'
import type { Directory } from './directory.port.ts'
import { groupKey } from './external.rules.ts'
import type { Logins } from './logins.ts'
import type { TokenStore } from './tokens.ts'
import { ADMINISTRATOR } from './user.rules.ts'
import type { UserStore } from './user.store.ts'

/** `isLdapOverdue`: it is unknown whether the users of LDAP still have their accounts. */
export function createDirectory(
  users: UserStore,
  logins: Logins,
  tokens: TokenStore,
  isLdapOverdue: () => boolean,
): Directory {
  const isAdmitted = (name: string) => logins.accessId(name) !== undefined && !users.find(name)?.isSuspended
  const roleOfUser = (name: string) => (name === ADMINISTRATOR || isAdmitted(name) ? logins.roleOf(name) : undefined)
  /** By the stored list, because every request of a member compares them. */
  const groupKeys = new WeakMap<readonly string[], readonly string[]>()
  return {
    userNames: () => [ADMINISTRATOR, ...users.list().map(([name]) => name)],
    roleOfUser,
    externalGroupsOf(name) {
      const groups = users.find(name)?.groups
      if (groups === undefined) return []
      if (!groupKeys.has(groups)) groupKeys.set(groups, groups.map(groupKey))
      return groupKeys.get(groups) ?? []
    },
    tokenIds: () => tokens.list().map(({ id }) => id),
    token: tokens.get,
    roleOfToken(id) {
      const token = tokens.get(id)
      if (token?.owner === undefined) return token?.role
      if (users.find(token.owner)?.external?.source === 'ldap' && isLdapOverdue()) return undefined
      const limit = roleOfUser(token.owner)
      if (limit === undefined || token.personal) return limit
      return ROLES.findLast(role => role === token.role || role === limit)
    },
  }
}
