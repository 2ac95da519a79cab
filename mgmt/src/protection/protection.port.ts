import type { Protection } from '../core/loss/loss.schema.ts'

export interface ProtectionsPort {
  /** What protects a VM of any host. It does no I/O. */
  of(vmId: string): Protection[]
}
