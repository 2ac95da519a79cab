import { ApiError } from '../core/api/errors.ts'
import { checkCaCertificates } from '../core/lib/certificates.ts'

/** Validates the field `ca` of a provider's settings. */
export function checkCa(ca: string | null): void {
  try {
    if (ca !== null) checkCaCertificates(ca)
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    throw new ApiError('invalid_request', `The CA certificate cannot be used: ${message}.`, {
      details: { issues: [{ in: 'body', path: 'ca', message }] },
    })
  }
}
