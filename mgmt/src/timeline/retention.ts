import type { ResourceRef } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { newId } from '../core/lib/id.ts'
import { nextTurn } from '../core/lib/in-slices.ts'
import { inTurns } from '../core/lib/in-turn.ts'
import type { ChainHead } from './chain.schema.ts'
import type { Recorded } from './chain.store.ts'
import { DETAIL } from './filter.rules.ts'
import { retentionRecord } from './retention.kind.ts'
import type { RetentionStore } from './retention.store.ts'
import type { AuditRetention } from './timeline.schema.ts'

export const DAY_MS = 86_400_000
const DEFAULT: AuditRetention = { days: 365 }

/** How long all hosts keep records. */
export function createRetention(
  core: Pick<Core, 'store' | 'events' | 'clock'>,
  store: RetentionStore,
  host: () => ResourceRef,
) {
  const record = openSingleton(core.store, retentionRecord)
  let readers = 0

  const get = async () => {
    const entry = await record.get()
    return { settings: entry?.value ?? DEFAULT, revision: entry?.revision ?? 0 }
  }
  /** The start of a day, so that age shortens a chain at most once a day. */
  const cutoff = async () => {
    const { days } = (await get()).settings
    return new Date((Math.floor(core.clock.trusted(Date.now()) / DAY_MS) - days) * DAY_MS).toISOString()
  }
  const noteOf = (removed: ChainHead, count: number): Recorded => ({
    id: newId(),
    at: new Date().toISOString(),
    kind: 'audit',
    status: 'succeeded',
    sentence: `Retention removed ${count === 1 ? 'the oldest record' : `the ${count} oldest records`} of ${host().name}`,
    message: null,
    user: 'system',
    host: host(),
    objects: [],
    changes: [],
    removed,
    detail: DETAIL.requests,
  })
  const inTurn = inTurns()
  const prune = () =>
    inTurn(async () => {
      const slices = store.prune(await cutoff(), noteOf)
      while (readers === 0 && !slices.next().done) await nextTurn()
    })

  return {
    get,
    cutoff,
    prune,
    /** Nothing is removed while `read` goes through the chains. */
    async suspended<T>(read: () => Promise<T>): Promise<T> {
      readers += 1
      try {
        return await read()
      } finally {
        readers -= 1
      }
    },
    async change(settings: AuditRetention, revision: number): Promise<AuditRetention> {
      if ((await record.put(settings, revision)) === undefined)
        throw new ApiError('etag_mismatch', 'The retention was changed by someone else. Reload it and try again.')
      core.events.resource('settings', 'audit-retention', 'updated')
      await prune()
      return settings
    },
  }
}
export type Retention = ReturnType<typeof createRetention>
