import { ROLES, type Role } from '../../core/api/permissions.ts'
import type { ExternalUser } from '../external.rules.ts'
import type { SsoConfig } from './sso.schema.ts'

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** The claim of this name, or the one inside others: `realm_access.roles`. */
export function claimNamed(claims: unknown, name: string): unknown {
  if (!isObject(claims)) return undefined
  if (Object.hasOwn(claims, name)) return claims[name]
  const end = name.indexOf('.')
  return end === -1 ? undefined : claimNamed(claims[name.slice(0, end)], name.slice(end + 1))
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '')
const listOf = (value: unknown): string[] =>
  [value].flat().filter((each): each is string => typeof each === 'string' && each !== '')

/** The user in the claims of a provider. Keycloak begins the names of groups with a slash. */
export function userFrom(
  claims: Readonly<Record<string, unknown>>,
  { issuer, groupsClaim }: { issuer: string; groupsClaim: string },
): ExternalUser {
  const names = [claims.preferred_username, claims.upn, claims.email, claims.sub]
  return {
    issuer,
    subject: textOf(claims.sub),
    name: names.map(textOf).find(name => name !== '') ?? '',
    fullName: textOf(claims.name),
    groups: listOf(claimNamed(claims, groupsClaim)).map(group => group.replace(/^\/(?=[^/]+$)/, '')),
  }
}

/** The rules that `others` does not contain. */
const missingIn = (others: SsoConfig['groups'], rules: SsoConfig['groups']) =>
  rules.filter(
    ({ group, role }) => !others.some(each => each.role === role && each.group.toLowerCase() === group.toLowerCase()),
  )

/**
 * The roles that a user of the next provider may no longer have after a change of the settings. The groups of users are
 * not stored, so only their next login can tell.
 */
export function rolesInDoubt(present: SsoConfig, next: SsoConfig): readonly Role[] {
  const isSameSource = (['issuer', 'clientId', 'scope', 'groupsClaim'] as const).every(
    key => present[key] === next[key],
  )
  // Sessions from before it was turned off are refused only as long as it is off.
  if (!present.enabled || !isSameSource) return ROLES
  const lost = missingIn(next.groups, present.groups).map(({ role }) => role)
  const { otherwise } = present
  // The role of a group takes precedence, also when it may do less.
  const isLess = ({ role }: { role: Role }) => otherwise !== null && ROLES.indexOf(role) > ROLES.indexOf(otherwise)
  const isOtherwiseLost = next.otherwise !== otherwise || missingIn(present.groups, next.groups).some(isLess)
  return ROLES.filter(role => lost.includes(role) || (isOtherwiseLost && role === otherwise))
}
