import { z } from 'zod'
import { ERROR_STATUS, type ErrorCode } from './errors.ts'

/** Apart from `ApiError`, so that backup workers start without loading zod. */
export const ErrorBody = z.strictObject({
  code: z.enum(Object.keys(ERROR_STATUS) as [ErrorCode, ...ErrorCode[]]),
  message: z.string().meta({ description: 'What went wrong and what to do about it' }),
  requestId: z.string(),
  details: z.record(z.string(), z.unknown()).optional(),
})
export type ErrorBody = z.infer<typeof ErrorBody>
