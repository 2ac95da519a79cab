import { ROLES, type Role } from '../../core/api/permissions.ts'
import { groupKey, isRestriction } from '../external.rules.ts'
import type { SsoConfig } from './sso.schema.ts'

/** The rules that `others` does not contain. */
const missingIn = (others: SsoConfig['groups'], rules: SsoConfig['groups']) =>
  rules.filter(
    ({ group, role }) => !others.some(each => each.role === role && groupKey(each.group) === groupKey(group)),
  )

/**
 * The roles that a user of the next provider may no longer have after a change of the settings. The groups of users are
 * not stored, so only their next login can tell.
 */
export function rolesInDoubt(current: SsoConfig, next: SsoConfig): readonly Role[] {
  const isSameSource = (['issuer', 'clientId', 'scope', 'groupsClaim'] as const).every(
    key => current[key] === next[key],
  )
  // Sessions from before it was turned off are refused only as long as it is off.
  if (!current.enabled || !isSameSource) return ROLES
  const lost = missingIn(next.groups, current.groups).map(({ role }) => role)
  const { otherwise } = current
  // The role of a group takes precedence, also when it may do less.
  const isLess = ({ role }: { role: Role }) => isRestriction(role, otherwise)
  const isOtherwiseLost = next.otherwise !== otherwise || missingIn(current.groups, next.groups).some(isLess)
  return ROLES.filter(role => lost.includes(role) || (isOtherwiseLost && role === otherwise))
}
