import { setTimeout as delay } from 'node:timers/promises'
import type { Space } from '../../storage.driver.ts'
import { spaceCacheLifetime, spacePollInterval } from './ceph.rules.ts'

const WAIT_MS = 4_000

interface Seen {
  space: Space
  at: number
  /** The longest response time of the cluster, which decays with each response. */
  tookMs: number
}

/** Caches the free space of clusters, since Ceph takes seconds to respond on a busy host. */
export function spaceCache() {
  const seen = new Map<string, Seen>()
  const asking = new Map<string, Promise<Space>>()

  const askNow = async (id: string, ask: () => Promise<Space>): Promise<Space> => {
    const since = Date.now()
    const space = await ask()
    const at = Date.now()
    seen.set(id, { space, at, tookMs: Math.max(at - since, (seen.get(id)?.tookMs ?? 0) * 0.9) })
    return space
  }

  return async (id: string, ask: () => Promise<Space>): Promise<Space> => {
    const before = seen.get(id)
    if (before !== undefined && Date.now() - before.at < spacePollInterval(before.tookMs)) return before.space
    const asked = asking.get(id) ?? askNow(id, ask).finally(() => asking.delete(id))
    asking.set(id, asked)
    if (before === undefined || Date.now() - before.at > spaceCacheLifetime(before.tookMs)) return await asked
    asked.catch(() => {})
    return await Promise.race([asked, delay(WAIT_MS, before.space, { ref: false })])
  }
}
