import { ApiError } from '../core/api/errors.ts'
import { checkCaCertificates } from '../core/lib/certificates.ts'

/** Validates the CA in a provider's settings. */
export function checkCa(ca: string | null, path = 'ca'): void {
  try {
    if (ca !== null) checkCaCertificates(ca)
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    throw new ApiError('invalid_request', `The CA certificate cannot be used: ${message}.`, {
      details: { issues: [{ in: 'body', path, message }] },
    })
  }
}
