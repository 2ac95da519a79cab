import type { Role } from '../core/api/permissions.ts'
import type { AccountStore } from './account.ts'
import { hashPassword, verifyPassword } from './password.ts'
import { ADMINISTRATOR } from './user.rules.ts'
import { type External, newAccessId, type UserStore } from './user.store.ts'

/**
 * What `admin` and added users have in common. The record of `admin` keeps the format of the first version, which had
 * no other users, so that the administrator can still log in after a rollback.
 */
export function createLogins(
  accounts: AccountStore,
  users: UserStore,
  /** False once an identity provider is turned off: the sessions of its users end. */
  isTrusted: (external: External) => boolean = () => true,
) {
  return {
    /** Identifies what the user may do: sessions that began with another value have ended. */
    accessId(name: string): string | undefined {
      if (name === ADMINISTRATOR) return accounts.passwordSetAt()
      const user = users.find(name)
      return user?.external === undefined || isTrusted(user.external) ? user?.accessId : undefined
    },

    /** False for users authenticated by an external provider. */
    hasPassword: (name: string): boolean => users.find(name)?.external === undefined,

    /** Undefined for a user who is disabled or deleted. */
    roleOf(name: string): Role | undefined {
      if (name === ADMINISTRATOR) return 'administrator'
      const user = users.find(name)
      return user?.disabled === false ? user.role : undefined
    },

    /** Also true for a user who is disabled. An unknown name takes as long as a known one. */
    async verify(name: string, password: string): Promise<boolean> {
      const hash = name === ADMINISTRATOR ? null : (users.find(name)?.passwordHash ?? null)
      return await (hash === null ? accounts.verify(name, password) : verifyPassword(password, hash))
    },

    async changePassword(name: string, password: string): Promise<void> {
      if (name === ADMINISTRATOR) return await accounts.changePassword(password)
      await users.change(name, { passwordHash: await hashPassword(password), accessId: newAccessId() })
    },

    /** Public SSH keys that the user adds to new guests. */
    sshKeys: async (name: string): Promise<string[]> =>
      name === ADMINISTRATOR ? await accounts.sshKeys() : (users.find(name)?.sshKeys ?? []),

    rememberSshKeys: async (name: string, sshKeys: string[]): Promise<void> =>
      name === ADMINISTRATOR ? await accounts.rememberSshKeys(sshKeys) : await users.change(name, { sshKeys }),
  }
}

export type Logins = ReturnType<typeof createLogins>
