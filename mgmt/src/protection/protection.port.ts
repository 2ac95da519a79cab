import type { Loss, Protection } from '../core/loss/loss.schema.ts'

export interface ProtectionsPort {
  /** What protects a VM of any host. It does no I/O. */
  of(vmId: string): Protection[]
  /** What ends when a host leaves its cluster with its VMs and the replicas that it keeps. */
  lossesOfLeaving(hostId: string): Loss[]
}
