import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'

/** A moment in the history of the cluster's store. Each forced quorum begins a new generation. */
const Version = z.strictObject({ generation: z.number().int(), revision: z.number().int() })
export type Version = z.infer<typeof Version>

/** Where the current generation has branched off. It is created after all records that the generation inherits. */
export const forcedQuorumRecord = defineRecord({
  key: 'settings/forced-quorum',
  schema: z.strictObject({
    generation: z.number().int(),
    /** How much of each earlier generation it contains. */
    ancestors: z.array(Version),
    /** The hosts that have not followed it yet. */
    absentIds: z.array(Id),
  }),
  scope: 'cluster',
})
