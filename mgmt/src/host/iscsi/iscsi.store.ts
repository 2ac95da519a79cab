import { z } from 'zod'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import { isStandardName } from './iscsi.rules.ts'
import { type IscsiLogin, TargetConfig } from './iscsi.schema.ts'

const TARGETS = `${kindPrefix('settings')}iscsi-target-`
/** Targets without a standard name, where earlier versions do not read: one of them would hide all others there. */
const OTHERS = `${TARGETS}other-`
const PASSWORDS = `${kindPrefix('settings')}iscsi-password-`
const Password = z.strictObject({ password: z.string() })

export interface StoredTarget {
  id: string
  hostId: string
  config: TargetConfig
}

/** The targets of each host. Passwords are in separate records, which are never returned. */
export function iscsiStore(store: Store) {
  const keyOf = (hostId: string, id: string) => `${hostId}-${id}`
  return {
    async list(hostId: string): Promise<StoredTarget[]> {
      const lists = [`${TARGETS}${hostId}-`, `${OTHERS}${hostId}-`].map(async prefix =>
        (await store.list(prefix)).entries.map(({ key, value }) => ({
          id: key.slice(prefix.length),
          hostId,
          config: parseStored(TargetConfig, value),
        })),
      )
      return (await Promise.all(lists)).flat()
    },
    async put({ hostId, id, config }: StoredTarget, password: string | undefined): Promise<void> {
      const key = keyOf(hostId, id)
      const secret = { key: `${PASSWORDS}${key}` }
      await store.commit([
        password === undefined ? { op: 'delete', ...secret } : { op: 'put', ...secret, value: { password } },
        {
          op: 'put',
          key: `${isStandardName(config.target) ? TARGETS : OTHERS}${key}`,
          value: TargetConfig.parse(config),
        },
      ])
    },
    async loginOf({ hostId, id, config }: StoredTarget): Promise<IscsiLogin | undefined> {
      if (config.user === null) return undefined
      const entry = await store.get(`${PASSWORDS}${keyOf(hostId, id)}`)
      return entry && { user: config.user, ...parseStored(Password, entry.value) }
    },
    async delete(hostId: string, id: string): Promise<void> {
      const key = keyOf(hostId, id)
      await store.commit(
        [TARGETS, OTHERS, PASSWORDS].map(prefix => ({ op: 'delete' as const, key: `${prefix}${key}` })),
      )
    },
  }
}
