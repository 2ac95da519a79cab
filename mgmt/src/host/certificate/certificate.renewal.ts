import type { Core, Service } from '../../core/api/ports.ts'
import type { CertificateService } from './certificate.service.ts'

/** Frequent, because a corrected clock can leave a new host without a valid certificate. */
const CHECK_MS = 60_000
/** Delay after a failure. */
const RETRY_MS = 3_600_000

/**
 * Renews the self-signed certificate before it expires, because a service may run for years, and when it is not valid
 * yet because the clock was ahead.
 */
export function certificateRenewal(
  certificates: Pick<CertificateService, 'renewInTime'>,
  core: Pick<Core, 'workers'>,
  { checkMs = CHECK_MS, retryMs = RETRY_MS } = {},
): Service {
  const workers = core.workers.group()
  const title = 'Renewing the self-signed certificate'
  return {
    async start() {
      workers.add('certificate-renewal', { title, everyMs: checkMs, retryMs, run: () => certificates.renewInTime() })
    },
    close: workers.close,
  }
}
