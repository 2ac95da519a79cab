import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { FIRST_LEVEL } from '../../core/level/level.rules.ts'
import { FeatureLevel } from '../../core/level/level.schema.ts'
import { recordKey } from '../../core/store/keys.ts'

/** Shared by the cluster. Versions of level 1 have no such record. */
export const LEVEL_KEY = recordKey('settings', 'level')

export const LevelRecord = z.looseObject({
  format: z.literal(1),
  level: FeatureLevel,
  /** The highest level that a write has required. A standalone host can join clusters of this level or higher. */
  used: FeatureLevel,
  /** Hosts that were admitted and may not have a member record yet, by id. */
  admitted: z.record(z.string(), z.looseObject({ name: z.string(), until: Timestamp })).default({}),
})
export type LevelRecord = z.infer<typeof LevelRecord>

export const NO_RECORD: LevelRecord = { format: 1, level: FIRST_LEVEL, used: FIRST_LEVEL, admitted: {} }

/** In the host's own store, so that a rollback can be decided without quorum. */
export const CONFIRMED_KEY = recordKey('settings', 'confirmed-level')

export const ConfirmedRecord = z.looseObject({ format: z.literal(1), level: FeatureLevel })
