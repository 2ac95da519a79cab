import type { Logger } from 'pino'
import { z } from 'zod'
import { Timestamp } from '../core/api/common.schema.ts'
import { ApiError, notFound } from '../core/api/errors.ts'
import type { Role } from '../core/api/permissions.ts'
import { defineCollection, defineRecord } from '../core/kinds/declarations.ts'
import { nameTaken } from '../core/kinds/names.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { newId } from '../core/lib/id.ts'
import { hexHashOf, randomSecret } from '../core/lib/secrets.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { Store } from '../core/store/store.ts'
import { type ApiToken, type ApiTokenCreate, Role as RoleSchema } from './auth.schema.ts'
import { ADMINISTRATOR } from './user.rules.ts'

const PREFIX = 'lqx_'
const MAX_TOKENS = 1_000
const MAX_PERSONAL_TOKENS = 20
/** Precision of "last used". */
const USED_EVERY_MS = 60_000

const Stored = z.strictObject({
  format: z.literal(1),
  name: z.string(),
  role: RoleSchema,
  secretSha256: z.string(),
  createdAt: Timestamp,
  expiresAt: Timestamp.nullable(),
  /** The user whose permissions it never exceeds. Versions before 0.3.0 stored none by default, which counts as `admin`. */
  owner: z.string().optional(),
  /** It has the permissions of its owner. */
  personal: z.boolean().optional(),
})
type Stored = z.infer<typeof Stored>

const tokenRecord = defineRecord({ key: 'tokens/', schema: Stored, scope: 'installation', staysInCluster: true })
const collection = defineCollection({
  name: 'tokens',
  noun: 'token',
  servedBy: 'any',
  permissions: { read: 'settings:read', write: 'settings:write' },
})

/** Hash by which tokens are looked up. Empty if the secret cannot be a token. */
export const hashOfToken = (secret: string): string => (secret.startsWith(PREFIX) ? hexHashOf(secret) : '')

/** API tokens: stored as hashes, looked up in memory, which `follow` keeps up to date. */
export function tokenStore(store: Store, db: SqlDatabase, now: () => number = Date.now) {
  const records = openRecords(store, tokenRecord)
  const tokens = new Map<string, Stored>()
  const byHash = new Map<string, string>()
  const lastUsed = new Map<string, number>()
  const readUse = db.prepare<[], { token: string; used_at: number }>('SELECT token, used_at FROM token_use')
  const writeUse = db.prepare<[string, number]>(
    'INSERT INTO token_use (token, used_at) VALUES (?, ?) ON CONFLICT (token) DO UPDATE SET used_at = excluded.used_at',
  )
  const removeUse = db.prepare<[string]>('DELETE FROM token_use WHERE token = ?')

  const keep = (id: string, stored: Stored) => {
    tokens.set(id, stored)
    byHash.set(stored.secretSha256, id)
  }
  const drop = (id: string) => {
    const stored = tokens.get(id)
    if (stored === undefined) return
    tokens.delete(id)
    byHash.delete(stored.secretSha256)
    lastUsed.delete(id)
    removeUse.run(id)
  }

  const toApi = (id: string, stored: Stored): ApiToken => {
    const used = lastUsed.get(id)
    return {
      id,
      name: stored.name,
      role: stored.role,
      owner: stored.owner ?? ADMINISTRATOR,
      ...(stored.personal && { personal: true }),
      createdAt: stored.createdAt,
      expiresAt: stored.expiresAt,
      lastUsedAt: used === undefined ? null : new Date(used).toISOString(),
    }
  }

  return {
    /** Reads all tokens. When another host creates or revokes one later, this takes effect at once. */
    async follow(log: Logger, signal: AbortSignal): Promise<void> {
      await records.follow((id, found) => (found === undefined ? drop(id) : keep(id, found.value)), { signal, log })
      for (const { token, used_at } of readUse.all()) if (tokens.has(token)) lastUsed.set(token, used_at)
    },

    get: (id: string): Pick<Stored, 'name' | 'role' | 'owner' | 'personal'> | undefined => tokens.get(id),
    list: (): ApiToken[] => [...tokens].map(([id, stored]) => toApi(id, stored)),

    /**
     * Only this response contains the secret. Names are unique, because tasks and the audit log identify the token by
     * its name.
     */
    async create(
      { name, role, expiresInDays }: z.output<typeof ApiTokenCreate>,
      ownership: Pick<Stored, 'owner' | 'personal'> = {},
    ) {
      if ([...tokens.values()].some(token => token.name === name)) throw nameTaken(collection, name)
      const { owner, personal } = ownership
      const alike = [...tokens.values()].filter(
        each => each.personal === personal && (!personal || each.owner === owner),
      )
      if (alike.length >= (personal ? MAX_PERSONAL_TOKENS : MAX_TOKENS))
        throw new ApiError('illegal_state', 'The limit of API tokens has been reached. Delete unused ones.')
      const id = newId()
      const secret = `${PREFIX}${randomSecret()}`
      const stored: Stored = {
        format: 1,
        name,
        role,
        ...ownership,
        secretSha256: hexHashOf(secret),
        createdAt: new Date(now()).toISOString(),
        expiresAt: expiresInDays === null ? null : new Date(now() + expiresInDays * 86_400_000).toISOString(),
      }
      await records.put(id, stored)
      keep(id, stored)
      return { token: toApi(id, stored), secret }
    },

    withoutOwner: (): ApiToken[] => [...tokens].flatMap(([id, stored]) => (stored.owner ? [] : toApi(id, stored))),

    async setOwner(id: string, owner: string): Promise<void> {
      await records.change(id, found => found && { ...found.value, owner })
    },

    async delete(id: string): Promise<void> {
      if (!tokens.has(id)) throw notFound('token', id)
      await records.delete(id)
      drop(id)
    },

    /** Returns the token whose secret has this hash; undefined when it is unknown or expired. */
    find(hash: string): { id: string; name: string; role: Role } | undefined {
      const id = byHash.get(hash)
      const stored = id === undefined ? undefined : tokens.get(id)
      if (id === undefined || stored === undefined) return undefined
      const at = now()
      if (stored.expiresAt !== null && Date.parse(stored.expiresAt) <= at) return undefined
      if ((lastUsed.get(id) ?? 0) < at - USED_EVERY_MS) {
        lastUsed.set(id, at)
        writeUse.run(id, at)
      }
      return { id, name: stored.name, role: stored.role }
    },
  }
}

export type TokenStore = ReturnType<typeof tokenStore>
