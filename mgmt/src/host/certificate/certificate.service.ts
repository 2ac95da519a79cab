import { z } from 'zod'
import type { CertificateUpload } from '../../auth/auth.schema.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { Change } from '../changes/change.schema.ts'
import { checkedPair } from './certificate.check.ts'
import { describeCertificate } from './certificate.describe.ts'
import type { CertificateKeyPair, CertificatePort, IdentityPort } from './certificate.port.ts'
import type { CertificateStore } from './certificate.ts'

/** The certificate of this service, and ways to replace it. */
export interface CertificateService extends CertificatePort, IdentityPort {
  /** Creates a self-signed certificate and applies it until it is confirmed. Throws `illegal_state`. */
  renew(confirmWithinSeconds: number, requestor: Requestor): Promise<Change>
  /** Renews the self-signed certificate if it is due, permanently and with the same key. Throws `illegal_state`. */
  renewInTime(): Promise<void>
}

const Wanted = z.strictObject({ fingerprint256: z.string() })

/** The certificate of the host `hostId`. The key never leaves the files of the store. */
export function createCertificateService(
  store: CertificateStore,
  changes: ChangePort,
  hostId: string,
): CertificateService {
  const check = ({ certificate, key }: CertificateKeyPair) => checkedPair(certificate, key, new Date())
  return {
    describe: store.describe,
    trustedContext: store.trustedContext,
    requireNone: () => changes.requireNone(hostId),
    inspect: pair => describeCertificate(check(pair).certificate),

    async adopt(pair) {
      changes.requireNone(hostId)
      const { pem, fingerprint256 } = check(pair)
      await store.stage(pem, fingerprint256)
      await store.makePermanent(fingerprint256)
    },

    async renew(confirmWithinSeconds, requestor) {
      changes.requireNone(hostId)
      const { cert: certificate, key } = await store.createSelfSigned()
      return await this.replace({ certificate, key, confirmWithinSeconds }, requestor)
    },

    async renewInTime() {
      if (!store.isDue()) return
      const { cert: certificate, key } = await store.renew()
      await this.adopt({ certificate, key })
    },

    async replace({ confirmWithinSeconds, ...pair }: CertificateUpload, requestor: Requestor) {
      changes.requireNone(hostId)
      const { pem, fingerprint256 } = check(pair)
      await store.stage(pem, fingerprint256)
      const title = `TLS certificate ${fingerprint256.slice(0, 23)}…`
      const change = { hostId, kind: 'certificate' as const, title, confirmWithinSeconds, addresses: [] }
      return await changes.propose({ ...change, wanted: { fingerprint256 } }, requestor)
    },
  }
}

/** Applies, saves and reverts changes of the certificate. */
export function certificateExecutor(store: CertificateStore): ChangeExecutor {
  const fingerprintOf = (wanted: unknown) => Wanted.parse(wanted).fingerprint256
  return {
    apply: ({ wanted }) => store.activate(fingerprintOf(wanted)),
    makePermanent: ({ wanted }) => store.makePermanent(fingerprintOf(wanted)),
    revert: () => store.revert(),
  }
}
