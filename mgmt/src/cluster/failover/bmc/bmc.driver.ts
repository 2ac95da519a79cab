import type { Session } from '../../../system/bmc/session.ts'
import type { StoredBmc, SystemIdentity } from './bmc.schema.ts'

export type BmcAccess = Pick<StoredBmc, 'protocol' | 'address' | 'user' | 'password' | 'fingerprint'>
export type BmcSession = Session

/** The management controllers of other hosts. Errors have messages for administrators. */
export interface BmcDriver {
  /** Of the server that this service runs on. */
  ownIdentity(): Promise<SystemIdentity>
  /** Of the certificate that a Redfish service presents. */
  fingerprint(address: string, signal: AbortSignal): Promise<string>
  /** Reads the identity and power state of the server. Of several, it selects `wanted`. */
  open(access: BmcAccess, wanted: SystemIdentity, signal: AbortSignal): Promise<BmcSession>
}
