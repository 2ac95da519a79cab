import { type FollowOptions, openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import {
  followedTargetRecord,
  otherSharedTargetRecord,
  secretsOf,
  sharedPasswordRecord,
  sharedTargetRecord,
} from './iscsi.kind.ts'
import { isStandardName } from './iscsi.rules.ts'
import type { IscsiLogin, SharedTarget } from './iscsi.schema.ts'

/** The targets that all hosts connect to. Passwords are in separate records, which are never returned. */
export function sharedStore(store: Store) {
  const standard = openRecords(store, sharedTargetRecord)
  const others = openRecords(store, otherSharedTargetRecord)
  const passwords = openRecords(store, sharedPasswordRecord)
  return {
    list: async (): Promise<{ id: string; config: SharedTarget; revision: number }[]> =>
      [...(await standard.list()), ...(await others.list())].map(({ value, ...rest }) => ({ ...rest, config: value })),
    async follow(changed: () => void, options: FollowOptions): Promise<void> {
      for (const records of [standard, others]) await records.follow(changed, options)
    },
    async loginOf(id: string, { user }: SharedTarget): Promise<IscsiLogin | undefined> {
      const found = user === null ? undefined : await passwords.get(id)
      return found && user !== null ? { user, ...found.value } : undefined
    },
    /** Keeps the password that is stored when there is no new one. False when the target is no longer at `revision`. */
    async put(id: string, config: SharedTarget, login: IscsiLogin | undefined, revision: number): Promise<boolean> {
      const committed = await transact(store, [
        ...(login === undefined ? [] : [passwords.putting(id, secretsOf(login))]),
        (isStandardName(config.target) ? standard : others).putting(id, config, revision),
      ])
      return committed !== undefined
    },
    async delete(id: string): Promise<void> {
      await transact(
        store,
        [standard, others, passwords].map(records => records.deleting(id)),
      )
    },
  }
}

/** Which of them a host has connected to already: one that was disconnected there stays so. */
export function followedStore(store: Store) {
  const records = openRecords(store, followedTargetRecord)
  return {
    isKnown: async (hostId: string, id: string, { version }: SharedTarget): Promise<boolean> =>
      (await records.get(`${hostId}-${id}`))?.value.version === version,
    note: async (hostId: string, id: string, { version }: SharedTarget): Promise<void> =>
      void (await records.put(`${hostId}-${id}`, { version })),
    forget: async (hostId: string, id: string): Promise<void> => void (await records.delete(`${hostId}-${id}`)),
  }
}
