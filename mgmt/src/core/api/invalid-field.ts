import { ApiError } from './errors.ts'

/** The refusal of one field of a request body, which a form shows beside that field. */
export const invalidField = (path: string, message: string): ApiError =>
  new ApiError('invalid_request', message, { details: { issues: [{ in: 'body', path, message }] } })
