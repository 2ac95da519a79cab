import type { CustomerPortSettings } from './customer-port.schema.ts'

/** The packet filter of the customer port. */
export interface PortFilter {
  /** Replaces its rules. There are none while the port is disabled, or open to all networks. */
  apply(settings: CustomerPortSettings): Promise<void>
}
