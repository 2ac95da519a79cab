import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { chartedMetrics } from './metrics.rules.ts'

const query = (target: 'hosts' | 'vms', limit: number) =>
  z.strictObject({
    metric: z.enum(chartedMetrics(target)).default('cpuPercent'),
    seconds: z.coerce.number().int().min(600).max(604_800).default(3600),
    end: z.coerce.number().int().min(0).max(1e11).optional().meta({ description: 'Unix seconds; by default now' }),
    limit: z.coerce.number().int().min(1).max(100).default(limit),
  })
export const HostHeatMapQuery = query('hosts', 100)
export const VmHeatMapQuery = query('vms', 20)
export type HeatMapQuery = z.infer<typeof VmHeatMapQuery>

export const HeatMapRow = z.strictObject({
  id: Id,
  name: z.string(),
  average: z.number(),
  values: z.array(z.number().nullable()).meta({ description: 'the average of each step; null without data' }),
})
export type HeatMapRow = z.infer<typeof HeatMapRow>

export const HeatMap = z.strictObject({
  start: z.number().meta({ description: 'of the first step, in Unix seconds' }),
  stepSeconds: z.number(),
  items: z.array(HeatMapRow).meta({ description: 'those with the highest averages, highest first' }),
  total: z.number().meta({ description: 'how many have data' }),
})
export type HeatMap = z.infer<typeof HeatMap>
