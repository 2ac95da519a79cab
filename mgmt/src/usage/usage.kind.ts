import { z } from 'zod'
import { Id } from '../core/api/common.schema.ts'
import { defineRecord } from '../core/kinds/declarations.ts'
import { Metered, Prices } from './usage.schema.ts'

/** Keeps the name, because the project may be deleted. */
const Account = z.strictObject({ id: Id, name: z.string(), quantities: Metered })
export type Account = z.infer<typeof Account>

/** By month. */
export const monthRecord = defineRecord({
  key: 'usage/',
  schema: z.strictObject({ accounts: z.array(Account) }),
  scope: 'installation',
})

/** By meter: the time, in Unix milliseconds, up to which the books contain its readings. */
export const cursorRecord = defineRecord({
  key: 'usage-cursors/',
  schema: z.strictObject({ until: z.number() }),
  scope: 'installation',
})

/** By the month from which they apply. */
export const pricesRecord = defineRecord({ key: 'prices/', schema: Prices, scope: 'installation' })
