import type { Role } from '../core/api/permissions.ts'
import type { AccountStore } from './account.ts'
import { hashPassword, verifyPassword } from './password.ts'
import { ADMINISTRATOR, plainName } from './user.rules.ts'
import { type External, newAccessId, type UserStore } from './user.store.ts'

export interface LoginPorts {
  /** False once an identity provider is turned off: the sessions of its users end. */
  isTrusted(external: External): boolean
  /** Changes when the user gets a first second factor, or loses all of them to a reset. */
  enrolmentOf(name: string): string | undefined
  directory: {
    /** The name that the user has here; undefined for wrong credentials, and without a directory. */
    logIn(typed: string, password: string): Promise<string | undefined>
    verify(subject: string, password: string): Promise<boolean>
  }
}

/**
 * What `admin` and added users have in common. The record of `admin` keeps the format of the first version, which had
 * no other users, so that the administrator can still log in after a rollback.
 */
export function createLogins(
  accounts: AccountStore,
  users: UserStore,
  { isTrusted, enrolmentOf, directory }: LoginPorts,
) {
  const ownAccessId = (name: string): string | undefined => {
    if (name === ADMINISTRATOR) return accounts.passwordSetAt()
    const user = users.find(name)
    return user?.external === undefined || isTrusted(user.external) ? user?.accessId : undefined
  }
  /** False also when another password was set while this one was being verified. An unknown name takes as long. */
  const isLocalPassword = async (name: string, password: string): Promise<boolean> => {
    const before = ownAccessId(name)
    const hash = name === ADMINISTRATOR ? null : (users.find(name)?.passwordHash ?? null)
    const isRight = await (hash === null ? accounts.verify(name, password) : verifyPassword(password, hash))
    return isRight && ownAccessId(name) === before
  }

  return {
    /** Identifies what the user may do: sessions that began with another value have ended. */
    accessId(name: string): string | undefined {
      const [own, enrolment] = [ownAccessId(name), enrolmentOf(name)]
      return own === undefined || enrolment === undefined ? own : `${own}/${enrolment}`
    },

    /** False for users who log in on the page of a provider, which is responsible for their second factor too. */
    entersPassword: (name: string): boolean => [undefined, 'ldap'].includes(users.find(name)?.external?.source),

    /** False for users authenticated by an external provider. */
    hasPassword: (name: string): boolean => users.find(name)?.external === undefined,

    /** Undefined for a user who is disabled or deleted. */
    roleOf(name: string): Role | undefined {
      if (name === ADMINISTRATOR) return 'administrator'
      const user = users.find(name)
      return user?.disabled === false ? user.role : undefined
    },

    /** The name of the user with these credentials, even if disabled. Passwords of local users never leave the host. */
    async identify(typed: string, password: string): Promise<string | undefined> {
      const name = plainName(typed)
      if (await isLocalPassword(name, password)) return name
      const isLocal = name === ADMINISTRATOR || Boolean(users.find(name)?.passwordHash)
      return isLocal ? undefined : await directory.logIn(typed.trim(), password)
    },

    /** For a user who is logged in. */
    async verify(name: string, password: string): Promise<boolean> {
      const external = users.find(name)?.external
      return await (external?.source === 'ldap'
        ? directory.verify(external.subject, password)
        : isLocalPassword(name, password))
    },

    async changePassword(name: string, password: string, isTemporary = false): Promise<void> {
      if (name === ADMINISTRATOR) return await accounts.changePassword(password)
      const access = { passwordHash: await hashPassword(password), accessId: newAccessId() }
      await users.change(name, { ...access, isPasswordTemporary: isTemporary || undefined })
    },

    /** Never for `admin`, who has to be able to log in without quorum. */
    hasTemporaryPassword: (name: string): boolean => users.find(name)?.isPasswordTemporary === true,

    /** Public SSH keys that the user adds to new guests. */
    sshKeys: async (name: string): Promise<string[]> =>
      name === ADMINISTRATOR ? await accounts.sshKeys() : (users.find(name)?.sshKeys ?? []),

    rememberSshKeys: async (name: string, sshKeys: string[]): Promise<void> =>
      name === ADMINISTRATOR ? await accounts.rememberSshKeys(sshKeys) : await users.change(name, { sshKeys }),
  }
}

export type Logins = ReturnType<typeof createLogins>
