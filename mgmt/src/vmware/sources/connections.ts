import { isDeepStrictEqual } from 'node:util'
import { cached } from '../../core/lib/cached.ts'
import type { SourceDriver } from './source.driver.ts'
import type { Source } from './source.kind.ts'
import type { SourcePort } from './source.port.ts'
import type { SourceConfig } from './source.schema.ts'

const INVENTORY_AGE_MS = 10 * 60_000
const INVENTORY_READ_MS = 15 * 60_000

/** This host's connection to each source, and the inventory that it has read last. */
export function createConnections(driver: SourceDriver, sources: { require(id: string): Promise<Source> }) {
  const closing = new AbortController()

  function connect(config: SourceConfig) {
    const connection = driver.connect(config)
    let expiry: NodeJS.Timeout | undefined
    const inventory = cached(async () => {
      clearTimeout(expiry)
      const readAt = new Date().toISOString()
      const read = await connection.inventory(AbortSignal.any([closing.signal, AbortSignal.timeout(INVENTORY_READ_MS)]))
      // A large inventory would otherwise stay in memory for as long as the source exists.
      expiry = setTimeout(() => void inventory.forget(), INVENTORY_AGE_MS).unref()
      return { inventory: read, readAt }
    }, INVENTORY_AGE_MS)
    return { config, connection, inventory }
  }
  const open = new Map<string, ReturnType<typeof connect>>()

  /** The connection from before an edit is not closed, because copies may still use it. Its session expires. */
  async function current(id: string) {
    const { config } = await sources.require(id)
    const known = open.get(id)
    const entry = known && isDeepStrictEqual(known.config, config) ? known : connect(config)
    open.set(id, entry)
    return entry
  }

  async function forget(id: string): Promise<void> {
    const known = open.get(id)
    open.delete(id)
    await known?.connection.close()
  }

  const port: SourcePort = {
    connection: async id => (await current(id)).connection,
    inventory: async (id, { refresh = false } = {}) => await (await current(id)).inventory(refresh ? 0 : undefined),
  }
  return {
    ...port,
    forget,
    async close() {
      closing.abort()
      await Promise.all([...open.keys()].map(forget))
    },
  }
}
