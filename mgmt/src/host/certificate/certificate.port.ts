import type { SecureContext } from 'node:tls'
import type { Certificate, CertificateUpload } from '../../auth/auth.schema.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Change } from '../changes/change.schema.ts'

/** A certificate with its issuers, and its private key, in PEM. */
export type CertificateKeyPair = Pick<CertificateUpload, 'certificate' | 'key'>

/** TLS with this host's certificate, for servers besides the UI. */
export interface IdentityPort {
  /** Undefined while the certificate is self-signed, because clients that cannot ask their user refuse it. */
  trustedContext(): SecureContext | undefined
}

/** The certificate of this service, for those that renew it. */
export interface CertificatePort {
  describe(): Certificate
  /** Throws `illegal_state` while this host has a pending change. */
  requireNone(): void
  /** Describes a key pair. Throws `invalid_request` when its parts do not match or it is not valid now. */
  inspect(pair: CertificateKeyPair): Certificate
  /** Applies an uploaded certificate until it is confirmed. Throws `invalid_request`, `illegal_state`. */
  replace(upload: CertificateUpload, requestor: Requestor): Promise<Change>
  /** Uses it permanently, without confirmation. Throws `invalid_request`, `illegal_state`. */
  adopt(pair: CertificateKeyPair): Promise<void>
}
