import type { Logger } from 'pino'
import { z } from 'zod'
import { Timestamp } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import { defineRecord } from '../core/kinds/declarations.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import type { Store } from '../core/store/store.ts'
import { decoyHash, hashPassword, verifyPassword } from './password.ts'
import { ADMINISTRATOR } from './user.rules.ts'

const Stored = z.strictObject({
  format: z.literal(1),
  passwordHash: z.string(),
  changedAt: Timestamp,
  sshKeys: z.array(z.string()).optional(),
})
const accountRecord = defineRecord({ key: 'settings/administrator', schema: Stored, scope: 'installation' })

/** The account of `admin`. It exists when setup is done. */
export function accountStore(store: Store) {
  const record = openSingleton(store, accountRecord)
  let done = false
  /** Hash that is checked for unknown user names, so that they take as long to reject as known ones. */
  const decoy = decoyHash()

  let passwordSetAt: string | undefined
  let onNewPassword = () => {}
  const noteSetAt = (at: string) => {
    const isNew = passwordSetAt !== undefined && passwordSetAt !== at
    passwordSetAt = at
    if (isNew) onNewPassword()
  }

  const read = async () => {
    const found = await record.get()
    return found && { revision: found.revision, ...found.value }
  }
  const newValue = async (password: string): Promise<z.infer<typeof Stored>> => ({
    format: 1,
    passwordHash: await hashPassword(password),
    changedAt: new Date().toISOString(),
  })

  return {
    /**
     * Time at which the current password was set: identifies it. Up to date after `follow`, also when another host sets
     * it.
     */
    passwordSetAt: (): string | undefined => passwordSetAt,

    /** Calls `listener` when the password is replaced, also by another host. */
    onNewPassword(listener: () => void): void {
      onNewPassword = listener
    },

    async follow(log: Logger, signal: AbortSignal): Promise<void> {
      await record.follow(found => found && noteSetAt(found.value.changedAt), { signal, log })
    },

    /** False until the administrator's password is set. */
    async exists(): Promise<boolean> {
      done ||= (await read()) !== undefined
      return done
    },

    /** Throws `illegal_state` when the account exists. */
    async create(password: string): Promise<void> {
      const value = await newValue(password)
      const result = await record.put(value, 0)
      if (result === undefined) throw new ApiError('illegal_state', 'This host is already set up. Log in instead.')
      noteSetAt(value.changedAt)
      done = true
    },

    /** Sets the password from its hash, whether or not there was one: used on the first boot after an installation. */
    async setPasswordHash(passwordHash: string): Promise<void> {
      const value: z.infer<typeof Stored> = { format: 1, passwordHash, changedAt: new Date().toISOString() }
      await record.put(value)
      noteSetAt(value.changedAt)
      done = true
    },

    async verify(username: string, password: string): Promise<boolean> {
      const account = username === ADMINISTRATOR ? await read() : undefined
      if (account !== undefined) return await verifyPassword(password, account.passwordHash)
      await verifyPassword(password, decoy)
      return false
    },

    /** Public SSH keys that are added to new guests. */
    sshKeys: async (): Promise<string[]> => (await read())?.sshKeys ?? [],

    async rememberSshKeys(sshKeys: string[]): Promise<void> {
      const account = await read()
      if (account === undefined) throw new ApiError('illegal_state', 'This host is not set up yet.')
      const { revision, ...value } = account
      const result = await record.put({ ...value, sshKeys }, revision)
      if (result === undefined)
        throw new ApiError('etag_mismatch', 'The account was changed at the same time. Try again.')
    },

    /** Throws `etag_mismatch` when the password was changed at the same time. */
    async changePassword(password: string): Promise<void> {
      const account = await read()
      const value = { ...(await newValue(password)), ...(account?.sshKeys && { sshKeys: account.sshKeys }) }
      const result = await record.put(value, account?.revision ?? 0)
      if (result === undefined)
        throw new ApiError('etag_mismatch', 'The password was changed by someone else. Try again.')
      noteSetAt(value.changedAt)
    },
  }
}

export type AccountStore = ReturnType<typeof accountStore>
