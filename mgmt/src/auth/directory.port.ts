import type { Role } from '../core/api/permissions.ts'

/** The users and tokens to which roles can be granted. All of it is in memory. */
export interface Directory {
  userNames(): string[]
  /** Undefined for a user who is deleted or disabled, or whose provider is. */
  roleOfUser(name: string): Role | undefined
  /** Those at the identity provider, as of the user's last login, in the form of `groupKey`. */
  externalGroupsOf(name: string): readonly string[]
  tokenIds(): string[]
  token(
    id: string,
  ): { name: string; role: Role; owner?: string | undefined; personal?: boolean | undefined } | undefined
  /** At most that of its owner; undefined when the owner has no access. */
  roleOfToken(id: string): Role | undefined
}
