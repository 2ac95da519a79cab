import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { FIRST_LEVEL, FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { FeatureLevel } from '../../core/level/level.schema.ts'
import { isEmpty } from '../../core/store/empty.ts'
import type { Store } from '../../core/store/store.ts'

const LevelRecord = z.strictObject({
  format: z.literal(1),
  level: FeatureLevel,
  /** The highest level that a write has required. A standalone host can join clusters of this level or higher. */
  used: FeatureLevel,
  /** Hosts that were admitted and may not have a member record yet. */
  admitted: z.array(z.strictObject({ id: z.string(), name: z.string(), until: Timestamp })),
})
export type LevelRecord = z.infer<typeof LevelRecord>

/** Versions of level 1 store no level. */
export const NO_RECORD: LevelRecord = { format: 1, level: FIRST_LEVEL, used: FIRST_LEVEL, admitted: [] }

const levelRecord = defineRecord({ key: 'settings/level', schema: LevelRecord, scope: 'installation' })

/** In the host's own store, so that a rollback can be decided without quorum. */
const confirmed = defineRecord({
  key: 'settings/confirmed-level',
  schema: z.strictObject({ format: z.literal(1), level: FeatureLevel }),
  scope: 'host',
})

export const levelStore = (store: Store) => openSingleton(store, levelRecord)
export const confirmedStore = (hostStore: Store) => openSingleton(hostStore, confirmed)

/** A new installation has neither older data nor a version to roll back to, so it starts at its own level. */
export async function initialiseIfNew(hostStore: Store): Promise<void> {
  if (!(await isEmpty(hostStore))) return
  await transact(hostStore, [
    levelStore(hostStore).putting({ ...NO_RECORD, level: SUPPORTED_LEVEL, used: FLOOR_LEVEL }),
    confirmedStore(hostStore).putting({ format: 1, level: SUPPORTED_LEVEL }),
  ])
}
