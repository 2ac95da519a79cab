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

/**
 * Adds the shared pools that this host does not list, because it is a witness, each as the host with the best access
 * shows it.
 */
export function withSharedPools(own: readonly Pool[], shownByOthers: readonly Pool[]): Pool[] {
  const rank = ({ state }: Pool) => (state.status === 'online' ? 2 : state.hosts === undefined ? 0 : 1)
  const shared = shownByOthers.filter(({ config }) => config.shared).sort((a, b) => rank(a) - rank(b))
  return [...new Map([...shared, ...own].map(pool => [pool.id, pool])).values()]
}
