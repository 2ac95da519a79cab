import { ApiError } from '../../core/api/errors.ts'
import { type Portal, portalText } from '../iscsi/iscsi.rules.ts'
import type { Controller, Path } from './nvme.plan.ts'

/** The NVMe/TCP initiator of a host. Failures that a user can do something about are an `ApiError`. */
export interface NvmeDriver {
  /** The subsystems that a storage system offers this host. */
  discover(hostId: string, portal: Portal, signal: AbortSignal): Promise<{ nqn: string; portal: Portal }[]>
  /** Never waits for a storage system. */
  controllers(hostId: string): Promise<Controller[]>
  connect(hostId: string, path: Path, signal: AbortSignal): Promise<void>
  disconnect(hostId: string, controller: string): Promise<void>
}

export const notResponding = (portal: Portal, cause?: unknown) =>
  new ApiError(
    'unavailable',
    `${portalText(portal)} is not responding. Check the address, the network, and that NVMe/TCP is enabled on the storage system.`,
    { cause },
  )

export const rejected = (portal: Portal, cause?: unknown) =>
  new ApiError(
    'unavailable',
    `${portalText(portal)} rejected this host. Check that the subsystem exists, allows the host’s NQN, and requires neither authentication nor TLS.`,
    { cause },
  )
