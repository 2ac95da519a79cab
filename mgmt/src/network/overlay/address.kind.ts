import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'

/** An address that an overlay network has assigned, by `addressId`. */
export const addressRecord = defineRecord({
  key: 'settings/overlay-address-',
  schema: z.strictObject({ format: z.literal(1), mac: z.string(), assignedAt: Timestamp }),
  scope: { follows: 'networks' },
})

/** The number has five digits, so that the records of a network are sorted. */
export const addressId = (networkId: string, number: number): string =>
  `${networkId}-${String(number).padStart(5, '0')}`
