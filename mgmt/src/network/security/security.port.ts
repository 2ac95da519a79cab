import type { OpenConnection } from './connection.schema.ts'

/** Security groups are stateful, so the connections of a VM have to migrate with it. Neither method rejects. */
export interface ConnectionPort {
  connectionsOf(adapterIds: readonly string[]): Promise<OpenConnection[]>
  /** On the target host, when the adapters are connected and before the guest continues. */
  adopt(connections: readonly OpenConnection[]): Promise<void>
}
