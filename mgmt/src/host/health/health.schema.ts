import { z } from 'zod'
import { WorkerState } from '../../core/workers/worker.schema.ts'

/** The result of all health checks of a host, and the state of its background work. */
export const HealthReport = z.strictObject({
  status: z.enum(['ok', 'degraded']).meta({ description: 'follows the checks alone' }),
  version: z.string(),
  checks: z.record(z.string(), z.string().nullable()).meta({ description: 'why each check fails; null if it passes' }),
  workers: z.array(WorkerState),
})
export type HealthReport = z.infer<typeof HealthReport>
