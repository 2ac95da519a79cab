import { z } from 'zod'
import { ROLES, type Role } from '../core/api/permissions.ts'
import { componentsOf } from './dn.rules.ts'

/** The groups of a provider that have a role here. */
export const GroupRoles = z.strictObject({
  groups: z
    .array(z.strictObject({ group: z.string().trim().min(1).max(512), role: z.enum(ROLES) }))
    .max(200)
    .default([])
    .meta({ description: 'A user in several of these groups gets the most privileged role' }),
  otherwise: z
    .enum(ROLES)
    .nullable()
    .default(null)
    .meta({ description: 'Role of users who are in none of these groups; null: they cannot log in' }),
})
export type GroupRoles = z.infer<typeof GroupRoles>

/** A user authenticated by an external provider. */
export interface ExternalUser {
  /** Identifies the provider and the user there, regardless of the user's name. */
  readonly issuer: string
  readonly subject: string
  /** The user's names at the provider, in order of preference. Not validated. */
  readonly names: readonly string[]
  readonly fullName: string
  readonly groups: readonly string[]
  /** Set when the service could not report the groups, which is not the same as being in none. */
  readonly whyGroupsUnknown?: string | undefined
  /** When no groups were reported: what was received instead, as a sentence. */
  readonly whyNoGroups?: string | undefined
}

/**
 * The form in which the groups of a user are stored: whatever their case and Unicode form, and with or without the slash
 * that begins a path in Keycloak. `/it/admins` is neither `admins` nor `/it`.
 */
export const plainGroup = (group: string): string =>
  group
    .normalize('NFC')
    .toLowerCase()
    .replace(/^\/(?=[^/])/, '')

/** The form in which groups are compared. All spellings of a DN have the same. */
export const groupKey = (group: string): string => componentsOf(group)?.join() ?? plainGroup(group)

/**
 * Whether a group with this role has fewer privileges than the default role. Roles are listed from the most privileged.
 */
export const isRestriction = (role: Role, otherwise: Role | null): boolean =>
  otherwise !== null && ROLES.indexOf(role) > ROLES.indexOf(otherwise)

/** Undefined when the user may not log in. */
export function roleOfGroups(groups: readonly string[], rules: GroupRoles): Role | undefined {
  const own = new Set(groups.map(groupKey))
  const matches = (key: string) => own.has(key) || own.has(key.replace(/\/$/, ''))
  const roles = new Set(rules.groups.filter(({ group }) => matches(groupKey(group))).map(({ role }) => role))
  return ROLES.find(role => roles.has(role)) ?? rules.otherwise ?? undefined
}

/** Whether a user whose groups are unknown can log in: only with a role that no group would lower. */
export const admitsWithoutGroups = ({ groups, otherwise }: GroupRoles): boolean =>
  otherwise !== null && !groups.some(({ role }) => isRestriction(role, otherwise))

/** The rules that `others` does not contain. */
const missingIn = (others: GroupRoles['groups'], rules: GroupRoles['groups']) =>
  rules.filter(
    ({ group, role }) => !others.some(each => each.role === role && groupKey(each.group) === groupKey(group)),
  )

/**
 * The roles that a user of a provider may no longer have after a change of its settings. The groups of users may
 * have changed, so only their next login can tell. `origin` names the settings that determine where users and groups come from.
 */
export function rolesAtRisk<Config extends GroupRoles & { enabled: boolean }>(
  current: Config,
  next: Config,
  origin: readonly (keyof Config)[],
): readonly Role[] {
  const isSameSource = origin.every(key => String(current[key]) === String(next[key]))
  // Sessions from before it was turned off are refused only as long as it is off.
  if (!current.enabled || !isSameSource) return ROLES
  const lost = missingIn(next.groups, current.groups).map(({ role }) => role)
  const { otherwise } = current
  // The role of a group takes precedence, also when it may do less.
  const isLess = ({ role }: { role: Role }) => isRestriction(role, otherwise)
  const isOtherwiseLost = next.otherwise !== otherwise || missingIn(current.groups, next.groups).some(isLess)
  return ROLES.filter(role => lost.includes(role) || (isOtherwiseLost && role === otherwise))
}

const SHOWN_GROUPS = 10

/** Why someone without a role cannot log in, with what an administrator needs to change that. */
export function noRole(user: ExternalUser, settings: string): string {
  const more = user.groups.length > SHOWN_GROUPS ? ', …' : ''
  const groups = user.groups.slice(0, SHOWN_GROUPS).join(', ')
  const why = groups === '' ? 'no groups were reported for you' : `your groups are ${groups}${more}`
  const hint = user.whyNoGroups === undefined ? '' : ` ${user.whyNoGroups}`
  return `You have not been assigned a role: ${why}.${hint} An administrator can assign a role to a group in ${settings}.`
}

const SAML_CLASS = 'urn:oasis:names:tc:SAML:2.0:ac:classes'
/** Authentication contexts of SAML and OpenID Connect, and `mfa` of RFC 8176. */
const MULTI_FACTOR = new Set([
  ...['mfa', 'phr', 'phrh', 'https://refeds.org/profile/mfa', 'http://schemas.microsoft.com/claims/multipleauthn'],
  'http://schemas.openid.net/pape/policies/2007/06/multi-factor',
  ...['MobileTwoFactorContract', 'MobileTwoFactorUnregistered', 'SmartcardPKI', 'TimeSyncToken'].map(
    name => `${SAML_CLASS}:${name}`,
  ),
])
/** Methods of RFC 8176 that prove a possession. */
const POSSESSIONS = ['otp', 'hwk', 'swk', 'sc', 'sms']

/** Whether the methods that a provider has reported for a login include a second factor. */
export const hasSecondFactor = (methods: readonly string[]): boolean =>
  methods.some(method => MULTI_FACTOR.has(method)) ||
  (methods.includes('pwd') && POSSESSIONS.some(method => methods.includes(method)))
