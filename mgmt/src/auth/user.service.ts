import { randomUUID } from 'node:crypto'
import { ApiError } from '../core/api/errors.ts'
import type { Principal } from '../core/api/http.ts'
import type { Logins } from './logins.ts'
import { hashPassword } from './password.ts'
import type { PasswordCheck } from './security/password-check.ts'
import type { SecuritySettings } from './security/security.schema.ts'
import type { FactorsStore } from './two-factor/factors.store.ts'
import { ADMINISTRATOR, isReserved, MAX_USERS } from './user.rules.ts'
import type { User, UserCreate, UserUpdate } from './user.schema.ts'
import { newAccessId, type StoredUser, type UserStore } from './user.store.ts'

type Shown = Pick<StoredUser, 'fullName' | 'role' | 'disabled' | 'external'>

const changedMeanwhile = () =>
  new ApiError('etag_mismatch', 'This user was changed by someone else. Reload the page and try again.')

/** Administrators would lose access in the middle of their work. */
function refuseOwn(name: string, by: Principal | undefined): void {
  if (by?.via !== 'session' || by.name !== name) return
  throw new ApiError('illegal_state', 'You cannot remove your own access. Ask another administrator.')
}

interface UserPorts {
  security(): SecuritySettings
  checkPassword: PasswordCheck
  /** Deletes the grants, memberships and tokens of a user, which a later user of that name must not inherit. */
  release(name: string): Promise<void>
  revokePersonalTokens(name: string): Promise<void>
}

/** Lets administrators manage the users of the host, or of the whole cluster. */
export function createUserService(
  users: UserStore,
  logins: Logins,
  factors: FactorsStore,
  { security, checkPassword, release, revokePersonalTokens }: UserPorts,
) {
  const viewOf = (name: string, { fullName, role, disabled, external }: Shown): User => ({
    name,
    fullName,
    role,
    disabled,
    source: external?.source ?? 'local',
    twoFactor: factors.isEnrolled(name),
  })
  const admin = () =>
    viewOf(ADMINISTRATOR, { fullName: '', role: 'administrator', disabled: security().disableAdminLogin })
  const require = async (name: string) => {
    if (name === ADMINISTRATOR) {
      const text = `The user "${ADMINISTRATOR}" is the built-in administrator. Only its password can be changed.`
      throw new ApiError('illegal_state', text)
    }
    const current = await users.read(name)
    if (current === undefined) throw new ApiError('not_found', `There is no user named "${name}".`)
    return current
  }

  const create = async ({ name, password, ...rest }: UserCreate, disabled = false): Promise<User> => {
    const taken = () =>
      new ApiError('name_taken', `The user name "${name}" is taken. Choose another one.`, { details: { name } })
    if (isReserved(name) || users.find(name) !== undefined) throw taken()
    // Users of providers create themselves, and must not keep an administrator from creating a local one.
    if (users.list().filter(([, user]) => user.external === undefined).length >= MAX_USERS) {
      throw new ApiError(
        'illegal_state',
        `The limit of ${MAX_USERS} users has been reached. Delete some that are no longer needed.`,
      )
    }
    const passwordHash = await hashPassword(password)
    const temporary = security().requirePasswordChange && { isPasswordTemporary: true }
    const user = { ...rest, ...temporary, disabled, passwordHash, accessId: newAccessId() }
    if (!(await users.create(name, user))) throw taken()
    return viewOf(name, user)
  }

  /**
   * Revokes the personal tokens twice: a crash must not leave one behind a finished reset, and an open session can create
   * another until the reset ends it.
   */
  const reset = async (name: string, change: () => Promise<void>): Promise<void> => {
    await revokePersonalTokens(name)
    await change()
    await revokePersonalTokens(name)
  }

  return {
    list: (): User[] => [admin(), ...users.list().map(([name, user]) => viewOf(name, user))],

    /** With the revision for `If-Match`. */
    async get(name: string): Promise<{ user: User; revision: number }> {
      if (name === ADMINISTRATOR) return { user: admin(), revision: 0 }
      const { user, revision } = await require(name)
      return { user: viewOf(name, user), revision }
    },

    async create(user: UserCreate): Promise<User> {
      await checkPassword('password', user.password, user.name)
      return await create(user)
    },

    /** From a backup, which has no passwords. Nobody knows this one, so an administrator has to reset it. */
    restore: ({ disabled, ...user }: Omit<User, 'source' | 'twoFactor'>) =>
      create({ ...user, password: randomUUID() }, disabled),

    /** Changing the role or disabling the user ends their sessions. */
    async update(name: string, change: UserUpdate, revision: number, by: Principal | undefined): Promise<User> {
      const { user } = await require(name)
      if (user.external !== undefined && (change.role ?? user.role) !== user.role) {
        throw new ApiError('illegal_state', 'The role of this user comes from their groups at the identity provider.')
      }
      const next: StoredUser = {
        ...user,
        fullName: change.fullName ?? user.fullName,
        role: change.role ?? user.role,
        disabled: change.disabled ?? user.disabled,
      }
      if (next.role !== user.role || next.disabled !== user.disabled) {
        refuseOwn(name, by)
        next.accessId = newAccessId()
      }
      if (!(await users.put(name, next, revision))) throw changedMeanwhile()
      return viewOf(name, next)
    },

    async delete(name: string, revision: number, by: Principal | undefined): Promise<void> {
      await require(name)
      refuseOwn(name, by)
      await release(name)
      if (!(await users.delete(name, revision))) throw changedMeanwhile()
    },

    /** For a user who has lost all second factors. Ends the sessions, and revokes the personal tokens. */
    async resetTwoFactor(name: string, by: Principal | undefined): Promise<void> {
      if (name !== ADMINISTRATOR) await require(name)
      if (by?.via === 'session' && by.name === name)
        throw new ApiError('illegal_state', 'Manage your own second factors under Account → Profile.')
      await reset(name, async () => {
        await factors.reset(name)
        // The sessions of a user who never had a factor end too.
        if (name !== ADMINISTRATOR) await users.change(name, { accessId: newAccessId() })
      })
    },

    /** For a user who has forgotten the password. Ends the sessions, and revokes the personal tokens. */
    async resetPassword(name: string, password: string): Promise<void> {
      if (name !== ADMINISTRATOR && (await require(name)).user.external !== undefined) {
        throw new ApiError('illegal_state', 'The password of this user is not stored here.')
      }
      await checkPassword('newPassword', password, name)
      await reset(name, () => logins.changePassword(name, password, security().requirePasswordChange))
    },
  }
}

export type UserService = ReturnType<typeof createUserService>
