import { z } from 'zod'
import { invalidField } from './invalid-field.ts'

/** An expiry in a request, with any offset. It is stored in UTC. */
export const ExpiryInput = z.iso.datetime({ offset: true }).overwrite(text => {
  const time = new Date(text)
  return Number.isNaN(time.getTime()) ? text : time.toISOString()
})

/** A time that has passed is a mistake, and would delete something at once. */
export function refusePast(expiresAt: string | null | undefined): void {
  if (expiresAt && Date.parse(expiresAt) <= Date.now()) throw invalidField('expiresAt', 'Enter a time in the future.')
}
