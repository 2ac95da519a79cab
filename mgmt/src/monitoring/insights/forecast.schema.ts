import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'

export const PoolForecast = z.strictObject({
  id: Id,
  name: z.string(),
  status: z.enum(['filling', 'stable', 'full', 'unknown', 'offline']).meta({
    description: '`stable` is not full within a year; `unknown` has less than a day of history',
  }),
  usedBytes: z.number(),
  availableBytes: z.number(),
  historySeconds: z.number().meta({ description: 'how much history the forecast is based on, at most two weeks' }),
  growthBytesPerDay: z.number().nullable(),
  fullAt: Timestamp.nullable().meta({ description: 'while it is `filling`' }),
})
export type PoolForecast = z.infer<typeof PoolForecast>

export const PoolForecastList = z.strictObject({ items: z.array(PoolForecast) })
