import { ApiError } from '../core/api/errors.ts'
import { type ExternalUser, type GroupRoles, noRole, roleOfGroups } from './external.rules.ts'
import { isReserved, MAX_USERS, plainName } from './user.rules.ts'
import { UserName } from './user.schema.ts'
import { newAccessId, type StoredUser, type UserStore } from './user.store.ts'

/** How often the record is written again when it changes at the same time. */
const ATTEMPTS = 5

interface Admission {
  source: 'single-sign-on'
  rules: GroupRoles
  /** Where an administrator changes the rules. */
  settings: string
}

/** The name for a user who logs in for the first time. Throws `forbidden` when it cannot be used. */
function newName(users: UserStore, { name }: ExternalUser): string {
  const valid = UserName.safeParse(name)
  if (!valid.success) {
    const text = `The name "${name.slice(0, 100)}" cannot be used here: ${valid.error.issues[0]?.message}.`
    throw new ApiError('forbidden', text)
  }
  if (isReserved(valid.data) || users.find(valid.data) !== undefined) {
    const text = `Another user of this cluster is called "${valid.data}". An administrator has to delete that one, or you need another name.`
    throw new ApiError('forbidden', text)
  }
  if (users.list().length >= MAX_USERS) {
    throw new ApiError('forbidden', `There are ${MAX_USERS} users. An administrator has to delete some first.`)
  }
  return valid.data
}

/**
 * Creates the record of a user whose identity another service has checked, or brings it up to date. Returns the name.
 * Nobody gets the record of another user, even with the same name. Throws `forbidden` for users without a role.
 */
export async function admit(
  users: UserStore,
  user: ExternalUser,
  { source, rules, settings }: Admission,
): Promise<string> {
  const { issuer, subject } = user
  const role = roleOfGroups(user.groups, rules)
  const isSame = ({ external }: StoredUser) => external?.issuer === issuer && external.subject === subject
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const known = users.list().find(([, each]) => isSame(each))?.[0]
    const present = known === undefined ? undefined : await users.read(known)
    if (role === undefined) {
      // The sessions of a time when the user had a role end too.
      if (known !== undefined) await users.change(known, { accessId: newAccessId() })
      throw new ApiError('forbidden', noRole(user, settings))
    }
    const fullName = user.fullName.trim().slice(0, 128)
    if (known === undefined) {
      const name = newName(users, user)
      const access = { role, disabled: false, passwordHash: null, accessId: newAccessId() }
      if (await users.create(name, { fullName, ...access, external: { source, issuer, subject } })) return name
    } else if (present !== undefined) {
      const isUnchanged = present.user.role === role && present.user.fullName === fullName
      if (isUnchanged) return known
      const accessId = present.user.role === role ? present.user.accessId : newAccessId()
      if (await users.put(known, { ...present.user, role, fullName, accessId }, present.revision)) return known
    }
  }
  throw new ApiError('etag_mismatch', `The user "${plainName(user.name)}" is being changed. Try again.`)
}
