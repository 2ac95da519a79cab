import { z } from 'zod'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import { isStandardName } from './iscsi.rules.ts'
import { type IscsiLogin, SharedTarget } from './iscsi.schema.ts'

const STANDARD = `${kindPrefix('settings')}iscsi-shared-`
/** Targets without a standard name, where earlier versions do not read: one of them would hide all others there. */
const OTHERS = `${kindPrefix('settings')}iscsi-other-shared-`
export const SHARED = [STANDARD, OTHERS]
const PASSWORDS = `${kindPrefix('settings')}iscsi-secret-`
const FOLLOWED = `${kindPrefix('settings')}iscsi-followed-`
const Password = z.strictObject({ password: z.string() })
const Followed = z.strictObject({ version: z.string() })

/** The targets that all hosts connect to. Passwords are in separate records, which are never returned. */
export function sharedStore(store: Store) {
  return {
    async list(): Promise<{ id: string; config: SharedTarget }[]> {
      const lists = SHARED.map(async prefix =>
        (await store.list(prefix)).entries.map(({ key, value }) => ({
          id: key.slice(prefix.length),
          config: parseStored(SharedTarget, value),
        })),
      )
      return (await Promise.all(lists)).flat()
    },
    async loginOf(id: string, { user }: SharedTarget): Promise<IscsiLogin | undefined> {
      const entry = user === null ? undefined : await store.get(`${PASSWORDS}${id}`)
      return entry && user !== null ? { user, ...parseStored(Password, entry.value) } : undefined
    },
    /** Keeps the password that is stored when there is no new one. */
    async put(id: string, config: SharedTarget, password: string | undefined): Promise<void> {
      await store.commit([
        ...(password === undefined ? [] : [{ op: 'put' as const, key: `${PASSWORDS}${id}`, value: { password } }]),
        {
          op: 'put',
          key: `${isStandardName(config.target) ? STANDARD : OTHERS}${id}`,
          value: SharedTarget.parse(config),
        },
      ])
    },
    async delete(id: string): Promise<void> {
      await store.commit([...SHARED, PASSWORDS].map(prefix => ({ op: 'delete' as const, key: `${prefix}${id}` })))
    },
  }
}

/** Which of them a host has connected to already: one that was disconnected there stays so. */
export function followedStore(store: Store) {
  const keyOf = (hostId: string, id: string) => `${FOLLOWED}${hostId}-${id}`
  return {
    async isKnown(hostId: string, id: string, { version }: SharedTarget): Promise<boolean> {
      const entry = await store.get(keyOf(hostId, id))
      return entry !== undefined && parseStored(Followed, entry.value).version === version
    },
    note: async (hostId: string, id: string, { version }: SharedTarget): Promise<void> =>
      void (await store.commit([{ op: 'put', key: keyOf(hostId, id), value: { version } }])),
  }
}
