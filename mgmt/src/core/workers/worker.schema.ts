import { z } from 'zod'
import { Timestamp } from '../api/common.schema.ts'

export const WorkerState = z.strictObject({
  name: z.string(),
  title: z.string(),
  /** `unused` while its feature is not in use; `done` for a recovery that has succeeded. */
  status: z.enum(['waiting', 'running', 'failing', 'unused', 'done']),
  runs: z.number().int(),
  runningSince: Timestamp.nullable(),
  lastSuccessAt: Timestamp.nullable(),
  /** It stays after a later success. */
  lastError: z.strictObject({ at: Timestamp, message: z.string() }).nullable(),
  /** The first of the failures since the last success. */
  failingSince: Timestamp.nullable(),
  /** Whether a lasting failure raises the alert for background work, rather than one of its feature. */
  raisesAlert: z.boolean(),
})
export type WorkerState = z.infer<typeof WorkerState>
