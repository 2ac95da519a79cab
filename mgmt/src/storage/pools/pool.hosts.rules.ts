import type { Pool } from '../storage.schema.ts'

/**
 * A shared pool with its state on each host. `shownByOthers` are the pools as other hosts show them: each only knows
 * its own state.
 */
export function withAllHosts(pool: Pool, shownByOthers: readonly Pool[]): Pool {
  const { hosts } = pool.state
  if (hosts === undefined) return pool
  const others = shownByOthers.filter(({ id }) => id === pool.id).flatMap(({ state }) => state.hosts ?? [])
  const all = new Map([...others, ...hosts].map(host => [host.hostId, host]))
  return { ...pool, state: { ...pool.state, hosts: [...all.values()] } }
}
