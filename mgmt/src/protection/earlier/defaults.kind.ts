import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'

/** Written once, when the feature level allows the remedies. Earlier versions ignore it, so the level stays unused. */
export const earlierDefaultsRecord = defineRecord({
  key: 'settings/earlier-defaults',
  schema: z.strictObject({
    format: z.literal(1),
    /** What was created later has got the safe defaults, or was meant to differ. */
    until: Timestamp,
    /** The findings that an administrator has accepted. */
    kept: z.array(z.string()),
  }),
  scope: 'installation',
})
