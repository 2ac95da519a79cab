import type { OpenConnection } from './connection.schema.ts'

/** Security groups are stateful, so the connections of a VM have to migrate with it. Neither method rejects. */
export interface ConnectionPort {
  connectionsOf(adapterIds: readonly string[]): Promise<OpenConnection[]>
  /** On the target host, when the adapters are connected. Those that it already tracks stay as they are. */
  adopt(connections: readonly OpenConnection[]): Promise<void>
}
