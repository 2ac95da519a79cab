import type { LdapConfig } from './ldap.schema.ts'

export interface DirectoryUser {
  dn: string
  /** The attribute that identifies the entry, with its value in hexadecimal. */
  subject: string
  names: string[]
  /** As POSIX groups list the user. */
  uids: string[]
  fullName: string
  isDisabled: boolean
}

export interface Group {
  dn: string
  names: string[]
}

/** A connection to one server, bound as the account of the settings. */
export interface Directory {
  userNamed(typed: string): Promise<DirectoryUser | undefined>
  userWithSubject(subject: string): Promise<DirectoryUser | undefined>
  groupsOf(user: DirectoryUser): Promise<Group[]>
  exists(dn: string): Promise<boolean>
  /** Checks a password. Afterwards the connection no longer has the rights of the account. */
  binds(dn: string, password: string): Promise<boolean>
}

/** Runs `work` on one server, over TLS. Throws `unavailable` with the reason. */
export type OnServer = <T>(server: string, config: LdapConfig, work: (directory: Directory) => Promise<T>) => Promise<T>
