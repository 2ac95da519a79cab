import type { Logger } from 'pino'
import { z } from 'zod'
import { ApiError } from '../core/api/errors.ts'
import { defineCollection, defineRecord } from '../core/kinds/declarations.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { transact } from '../core/kinds/transaction.ts'
import { newId } from '../core/lib/id.ts'
import type { Store } from '../core/store/store.ts'
import { Role } from './auth.schema.ts'
import { factorsRecord } from './two-factor/factors.store.ts'
import { EXTERNAL_SOURCES } from './user.rules.ts'

const Stored = z.strictObject({
  format: z.literal(1),
  fullName: z.string(),
  role: Role,
  disabled: z.boolean(),
  /** Null for users whom another service identifies. */
  passwordHash: z.string().nullable(),
  /** An administrator has set the password, and the user has to replace it. */
  isPasswordTemporary: z.boolean().optional(),
  /** Changes with the password, the role and `disabled`. Sessions that began with another value have ended. */
  accessId: z.string(),
  sshKeys: z.array(z.string()).optional(),
  external: z.strictObject({ source: z.enum(EXTERNAL_SOURCES), issuer: z.string(), subject: z.string() }).optional(),
  /** At the other service, as of the last login, in the form of `plainGroup`. */
  groups: z.array(z.string()).optional(),
  /** The user may have lost the role. Their tokens are suspended until their provider confirms it. */
  isSuspended: z.boolean().optional(),
  /** The name is not the one that the other service has for this user, so it may be that of another user there. */
  hasSubstituteName: z.boolean().optional(),
})
type Stored = z.infer<typeof Stored>
export type StoredUser = Omit<Stored, 'format'>
export type External = NonNullable<Stored['external']>

const userRecord = defineRecord({ key: 'settings/user-', schema: Stored, scope: 'installation' })
defineCollection({
  name: 'users',
  noun: 'user',
  servedBy: 'any',
  permissions: { read: 'settings:read', write: 'settings:write' },
})

const userIn = ({ format: _, ...user }: Stored): StoredUser => user

/** How often a change is tried again when others change the same user. */
const ATTEMPTS = 5

/** Identifies what a user may do from now on. */
export const newAccessId = newId

/**
 * All users but `admin`, by name. They are in memory too, which `follow` keeps up to date, because every request asks
 * for the user of its session.
 */
export function userStore(store: Store) {
  const records = openRecords(store, userRecord)
  const users = new Map<string, StoredUser>()

  const read = async (name: string) => {
    const found = await records.get(name)
    return found && { user: userIn(found.value), revision: found.revision }
  }
  const put = async (name: string, user: StoredUser, revision: number): Promise<boolean> => {
    const ok = (await records.put(name, { format: 1, ...user }, revision)) !== undefined
    if (ok) users.set(name, user)
    return ok
  }

  return {
    /** Reads all users. When another host changes one later, this takes effect at once. */
    async follow(log: Logger, signal: AbortSignal): Promise<void> {
      await records.follow((name, found) => (found ? users.set(name, userIn(found.value)) : users.delete(name)), {
        signal,
        log,
      })
    },

    find: (name: string): StoredUser | undefined => users.get(name),
    list: (): [name: string, StoredUser][] => [...users].sort(([a], [b]) => (a < b ? -1 : 1)),
    /** The user as it is stored, with the revision for a later change. */
    read,
    /** False when there is a user of this name. */
    create: (name: string, user: StoredUser): Promise<boolean> => put(name, user, 0),
    /** False when the user was changed since `revision`. */
    put,

    /** Changes a user, whoever changes it at the same time. Throws `not_found`. */
    async change(name: string, change: Partial<StoredUser>): Promise<void> {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const present = await read(name)
        if (present === undefined) throw new ApiError('not_found', `There is no user named "${name}" any more.`)
        if (await put(name, { ...present.user, ...change }, present.revision)) return
      }
      throw new ApiError('etag_mismatch', 'This user was changed at the same time. Try again.')
    },

    /** False when the user was changed since `revision`. */
    async delete(name: string, revision: number): Promise<boolean> {
      // A later user of this name must not inherit the second factors.
      const steps = [records.deleting(name, revision), openRecords(store, factorsRecord).deleting(name)]
      const ok = (await transact(store, steps)) !== undefined
      if (ok) users.delete(name)
      return ok
    },
  }
}

export type UserStore = ReturnType<typeof userStore>
