import { ApiError } from './errors.ts'

/** The roles of the cluster's members. A witness votes, but has no VMs, pools or VM networks. */
export interface HostRoles {
  isWitness(hostId: string): boolean
  /** Called when a host has become a witness, or is no longer one. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void
}

export const NO_WITNESSES: HostRoles = { isWitness: () => false, onChange: () => () => {} }

/** The refusal of anything that would put a VM, storage or a VM network on a witness. */
export const refusedOnWitness = (hostName = 'This host'): ApiError =>
  new ApiError('illegal_state', `${hostName} is a witness: it has no VMs, pools or VM networks. Choose another host.`)
