import { ApiError } from './errors.ts'

/** The roles and zones of the cluster's members. A witness votes, but has no VMs, pools or VM networks. */
export interface HostRoles {
  isWitness(hostId: string): boolean
  /** The room or site with which a host fails; undefined unless an administrator has assigned one. */
  zoneOf(hostId: string): string | undefined
  /** Called when the role or the zone of a host has changed. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void
}

export const NO_WITNESSES: HostRoles = { isWitness: () => false, zoneOf: () => undefined, onChange: () => () => {} }

/** The refusal of anything that would put a VM, storage or a VM network on a witness. */
export const refusedOnWitness = (hostName = 'This host'): ApiError =>
  new ApiError('illegal_state', `${hostName} is a witness: it has no VMs, pools or VM networks. Choose another host.`)
