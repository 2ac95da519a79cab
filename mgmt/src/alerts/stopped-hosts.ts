import { z } from 'zod'
import { Id, Timestamp } from '../core/api/common.schema.ts'
import { parseStored } from '../core/lib/parse-stored.ts'
import { kindPrefix } from '../core/store/keys.ts'
import type { Store } from '../core/store/store.ts'

const PREFIX = `${kindPrefix('settings')}host-stopped-`
const Stopped = z.strictObject({ format: z.literal(1), hostId: Id, at: Timestamp })

/** A host announces its shutdown, so that the others do not mistake it for a failure. */
export const stoppedHosts = (store: Store, hostId: string) => ({
  async note(isStopped: boolean): Promise<void> {
    const key = `${PREFIX}${hostId}`
    if (isStopped) {
      const value = Stopped.parse({ format: 1, hostId, at: new Date().toISOString() })
      await store.commit([{ op: 'put', key, value }])
    } else if ((await store.get(key)) !== undefined) await store.commit([{ op: 'delete', key }])
  },
  /** When each host stopped, by its id. */
  async all(): Promise<ReadonlyMap<string, string>> {
    const { entries } = await store.list(PREFIX)
    return new Map(entries.map(({ value }) => parseStored(Stopped, value)).map(({ hostId, at }) => [hostId, at]))
  },
})
export type StoppedHosts = ReturnType<typeof stoppedHosts>
