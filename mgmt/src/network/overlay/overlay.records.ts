import { z } from 'zod'
import { Name, Timestamp } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { nameKey, recordKey } from '../../core/store/keys.ts'
import { type NewRecord, nameTaken, type RecordChange, type RecordKeeper } from '../../core/store/records.ts'
import type { Condition, Entry, Operation } from '../../core/store/store.ts'
import { OverlayConfig } from '../network.schema.ts'
import type { StoredNetwork } from '../network.store.ts'

const Stored = z.object({
  format: z.literal(1),
  name: Name,
  config: OverlayConfig,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})

const keyOf = (id: string) => recordKey('settings', `overlay-network-${id}`)
export const OVERLAY_NETWORKS = keyOf('')

/**
 * Records of overlay networks. Any host may change them. They are not among those of the other networks, because earlier
 * versions read all of those, and know no such type.
 */
export function overlayRecords({ store, hostId }: Pick<RecordKeeper, 'store'> & { readonly hostId: string }) {
  /** Nothing for a record that only a newer version understands. */
  const toRecord = ({ key, value, revision }: Entry): StoredNetwork[] => {
    const record = Stored.safeParse(value).data
    if (record === undefined) return []
    const { name, config, createdAt, updatedAt } = record
    const id = key.slice(OVERLAY_NETWORKS.length)
    return [
      {
        id,
        revision,
        name,
        phase: 'ready',
        hostId,
        createdAt,
        updatedAt,
        config: { network: config, builtIn: false },
      },
    ]
  }
  const list = async () => (await store.list(OVERLAY_NETWORKS)).entries.flatMap(toRecord)

  /** Throws `name_taken`. */
  const checkName = async (name: string, ownId?: string) => {
    const isSame = (other: StoredNetwork) => other.id !== ownId && other.name.toLowerCase() === name.toLowerCase()
    if ((await list()).some(isSame)) throw nameTaken('networks', name)
  }

  const commit = async (operation: Operation, revision: number, name?: string): Promise<number> => {
    const free: Condition[] = name === undefined ? [] : [{ key: nameKey('networks', name), revision: 0 }]
    const result = await store.commit([operation], [{ key: operation.key, revision }, ...free])
    if (result.ok) return result.revision
    if (name !== undefined && result.conflicts.includes(nameKey('networks', name))) throw nameTaken('networks', name)
    throw new ApiError('etag_mismatch', 'This network was changed by someone else. Reload it and try again.')
  }

  const put = async (record: StoredNetwork): Promise<StoredNetwork> => {
    const { id, name, config, createdAt, updatedAt, revision } = record
    await checkName(name, id)
    const value = Stored.parse({ format: 1, name, config: config.network, createdAt, updatedAt })
    return { ...record, revision: await commit({ op: 'put', key: keyOf(id), value }, revision, name) }
  }

  return {
    list,
    checkName,

    async get(id: string): Promise<StoredNetwork | undefined> {
      const entry = await store.get(keyOf(id))
      return entry === undefined ? undefined : toRecord(entry)[0]
    },

    /** A network is complete with its record: what is missing on hosts is repaired at any time. */
    async create({ id = newId(), name, config }: NewRecord<StoredNetwork['config']>): Promise<StoredNetwork> {
      const now = new Date().toISOString()
      return await put({ id, name, config, phase: 'ready', hostId, createdAt: now, updatedAt: now, revision: 0 })
    },

    /** Changes the name and the settings of the network that was read. Throws `name_taken`, `etag_mismatch`. */
    async update(
      record: StoredNetwork,
      { name, config }: RecordChange<StoredNetwork['config']>,
    ): Promise<StoredNetwork> {
      if (name === undefined && config === undefined) return record
      const changed = { ...record, name: name ?? record.name, config: config ?? record.config }
      return await put({ ...changed, updatedAt: new Date().toISOString() })
    },

    async delete({ id, revision }: StoredNetwork): Promise<void> {
      await commit({ op: 'delete', key: keyOf(id) }, revision)
    },
  }
}
