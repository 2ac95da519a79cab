import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../core/api/errors.ts'
import type { Role } from '../core/api/permissions.ts'
import {
  admitsWithoutGroups,
  type ExternalUser,
  type GroupRoles,
  noRole,
  plainGroup,
  roleOfGroups,
} from './external.rules.ts'
import { asUserName, substituteNames } from './external-name.ts'
import { isReserved, MAX_USERS } from './user.rules.ts'
import { type External, newAccessId, type StoredUser, type UserStore } from './user.store.ts'

/** Attempts to write the record when it is changed concurrently. */
const ATTEMPTS = 5
/** More than Active Directory allows for one user. */
const MAX_GROUPS = 2_048

interface Admission {
  source: External['source']
  rules: GroupRoles
  /** Where an administrator changes the rules. */
  settings: string
}

/** Ends the sessions of a user, and stops their tokens until they are admitted again. */
export const suspend = (users: UserStore, name: string): Promise<void> =>
  users.change(name, { accessId: newAccessId(), isSuspended: true })

/** The name for a user who logs in for the first time. Throws `forbidden` when another user has the same name. */
function newName(
  users: UserStore,
  user: ExternalUser,
  source: External['source'],
): { name: string; isSubstitute: boolean } {
  if (users.list().length >= MAX_USERS) {
    throw new ApiError(
      'forbidden',
      `The limit of ${MAX_USERS} users has been reached. Ask an administrator to delete some.`,
    )
  }
  const own = asUserName(user.names[0] ?? '')
  if (own !== undefined && isReserved(own)) {
    const text = `The name "${own}" is reserved here. Log in with another account, or have this one renamed at the provider.`
    throw new ApiError('forbidden', text)
  }
  const holder = own === undefined ? undefined : users.find(own)
  if (own !== undefined && holder === undefined) return { name: own, isSubstitute: false }
  const isTaken = holder !== undefined && !holder.hasSubstituteName
  // Two domains of a forest can have the same name, so the second user keeps the domain in it.
  const withDomain = source === 'ldap' ? user.names.flatMap(each => (each.includes('@') && asUserName(each)) || []) : []
  const name = (isTaken ? withDomain : substituteNames(user)).find(each => !isReserved(each) && !users.find(each))
  if (name !== undefined) return { name, isSubstitute: true }
  const text = `Another user of this cluster is called "${own ?? substituteNames(user)[0]}". Ask an administrator to delete that user, or use another name.`
  throw new ApiError('forbidden', text)
}

/** Without a full name, a user with a substitute name is still recognised by the one at the provider. */
function fullNameOf({ fullName, names: [name = ''] }: ExternalUser): string {
  const shown = fullName.trim() || (asUserName(name) === undefined ? name.trim() : '')
  return shown.slice(0, 128).toWellFormed()
}

/**
 * Creates or updates the record of a user authenticated by an external provider. Returns the name. A user never gets
 * another user's record, even with the same name. Throws `forbidden` for users without a role.
 */
export async function admit(
  users: UserStore,
  user: ExternalUser,
  { source, rules, settings }: Admission,
): Promise<string> {
  const { issuer, subject } = user
  if (user.whyGroupsUnknown !== undefined && !admitsWithoutGroups(rules))
    throw new ApiError('forbidden', `Your role cannot be determined. ${user.whyGroupsUnknown}`)
  const role = roleOfGroups(user.groups, rules)
  const groups = [...new Set(user.groups.map(plainGroup))].sort().slice(0, MAX_GROUPS)
  const isSame = ({ external }: StoredUser) =>
    external?.source === source && external.issuer === issuer && external.subject === subject
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const known = users.list().find(([, each]) => isSame(each))?.[0]
    const current = known === undefined ? undefined : await users.read(known)
    if (role === undefined) {
      // Also ends the sessions from when the user still had a role.
      if (known !== undefined) await suspend(users, known)
      throw new ApiError('forbidden', noRole(user, settings))
    }
    const fullName = fullNameOf(user)
    if (known === undefined) {
      const { name, isSubstitute } = newName(users, user, source)
      const access = { role, disabled: false, passwordHash: null, accessId: newAccessId() }
      const origin = { external: { source, issuer, subject }, ...(isSubstitute && { hasSubstituteName: true }) }
      if (await users.create(name, { fullName, groups, ...access, ...origin })) return name
    } else if (current !== undefined && isSame(current.user)) {
      const { isSuspended: _, ...kept } = current.user
      const next = { ...kept, role, fullName, groups }
      // Without a change, logging in needs no quorum.
      if (isDeepStrictEqual(next, current.user)) return known
      const accessId = current.user.role === role ? current.user.accessId : newAccessId()
      if (await users.put(known, { ...next, accessId }, current.revision)) return known
    }
  }
  throw new ApiError('etag_mismatch', 'Your account is being changed. Try again.')
}

/** Ends the sessions, and suspends the tokens, of the users of a provider who have one of these roles. */
export async function endSessionsOf(users: UserStore, issuer: string, roles: readonly Role[]): Promise<void> {
  for (const [name, { external, role }] of users.list()) {
    if (external?.issuer === issuer && roles.includes(role)) await suspend(users, name)
  }
}
