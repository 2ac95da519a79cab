import { z } from 'zod'
import { Id } from '../core/api/common.schema.ts'
import { open } from '../core/api/field-marks.ts'

const Month = z.string().regex(/^\d{4}-(0[1-9]|1[0-2])$/, 'must be a month, such as 2027-01')
const price = (description: string) => z.number().min(0).max(1e9).default(0).meta({ description })

export const Prices = z.strictObject({
  currency: z
    .string()
    .trim()
    .regex(/^[A-Za-z]{3}$/, 'must be a currency code, such as EUR')
    .toUpperCase()
    .default('USD'),
  cpu: price('per CPU and hour of a running VM'),
  memory: price('per GiB and hour of a running VM'),
  storage: price('per GiB and month'),
  snapshots: price('per snapshot and month'),
  addresses: price('per floating IP address and month'),
})
export type Prices = z.infer<typeof Prices>

export const Metered = z.strictObject({
  cpu: z.number(),
  memory: z.number(),
  storage: z.number(),
  snapshots: z.number(),
  addresses: z.number(),
})
export type Metered = z.infer<typeof Metered>

export const MonthlyUsage = z.strictObject({
  month: Month.meta({ description: 'in UTC' }),
  projectId: Id,
  projectName: z.string(),
  quantities: Metered.meta({ description: 'in the units of the prices: CPU hours, GiB hours, GiB months, and so on' }),
  costs: Metered,
  total: z.number(),
  currency: z.string(),
})
export type MonthlyUsage = z.infer<typeof MonthlyUsage>

export const UsageReport = z.strictObject({ items: z.array(MonthlyUsage) })

export const UsageQuery = z.strictObject({
  from: open(Month).optional().meta({ description: 'first month; by default the earliest' }),
  to: open(Month).optional().meta({ description: 'last month; by default the current one' }),
})
export type UsageQuery = z.infer<typeof UsageQuery>
