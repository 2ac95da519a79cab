import { isDeepStrictEqual } from 'node:util'
import type { SourceConnection, SourceDriver } from './source.driver.ts'
import type { Source } from './source.kind.ts'
import type { SourceConfig } from './source.schema.ts'

/** This host's connection to each source. */
export function createConnections(driver: SourceDriver, sources: { require(id: string): Promise<Source> }) {
  const open = new Map<string, { config: SourceConfig; connection: SourceConnection }>()

  /** The connection from before an edit is not closed, because copies may still use it. Its session expires. */
  async function connection(id: string): Promise<SourceConnection> {
    const { config } = await sources.require(id)
    const known = open.get(id)
    const entry =
      known && isDeepStrictEqual(known.config, config) ? known : { config, connection: driver.connect(config) }
    open.set(id, entry)
    return entry.connection
  }

  async function forget(id: string): Promise<void> {
    const known = open.get(id)
    open.delete(id)
    await known?.connection.close()
  }

  return { connection, forget, close: async () => void (await Promise.all([...open.keys()].map(forget))) }
}
