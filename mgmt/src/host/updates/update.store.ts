import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import { Version } from './bundle.format.ts'
import type { VersionLevels } from './rollback.rules.ts'

const Stored = z.strictObject({
  format: z.literal(1),
  from: Version,
  to: Version,
  at: Timestamp,
  requestor: z.string(),
  /** Boot of the machine in which it was requested. */
  bootId: z.string(),
  /** Null while it is not known. */
  outcome: z.enum(['succeeded', 'failed']).nullable(),
  reason: z.string().nullable(),
})
/** A change of version, recorded before it starts. */
export type StoredUpdate = z.infer<typeof Stored>

const keyOf = (hostId: string) => recordKey('settings', `update-${hostId}`)

const LEVELS_KEY = recordKey('settings', 'version-levels')
const Levels = z.record(Version, z.number().int())

/** The feature levels of the versions that this host has run or installed. */
export const versionLevelStore = (store: Store) => ({
  get: async (): Promise<VersionLevels> => Levels.parse((await store.get(LEVELS_KEY))?.value ?? {}),
  put: async (value: VersionLevels) => void (await store.commit([{ op: 'put', key: LEVELS_KEY, value }])),
})

/** The last attempt of each host. */
export function updateStore(store: Store) {
  const known = new Map<string, StoredUpdate>()
  return {
    /** The last read or written record, without reading the store. */
    known: (hostId: string): StoredUpdate | undefined => known.get(hostId),

    async get(hostId: string): Promise<StoredUpdate | undefined> {
      const entry = await store.get(keyOf(hostId))
      if (entry === undefined) return undefined
      const update = parseStored(Stored, entry.value)
      known.set(hostId, update)
      return update
    },

    async put(hostId: string, update: StoredUpdate): Promise<void> {
      await store.commit([{ op: 'put', key: keyOf(hostId), value: Stored.parse(update) }])
      known.set(hostId, update)
    },

    /** Restores an earlier record, or its absence. */
    async restore(hostId: string, update: StoredUpdate | undefined): Promise<void> {
      if (update !== undefined) return await this.put(hostId, update)
      await store.commit([{ op: 'delete', key: keyOf(hostId) }])
      known.delete(hostId)
    },
  }
}
