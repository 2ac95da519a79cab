import type { StorageContext } from '../storage.context.ts'
import type { PoolAlert } from '../storage.schema.ts'

const ORDER: readonly PoolAlert[] = ['none', 'warning', 'critical']

/**
 * Detects pools that snapshots and thin volumes are filling up. Each change emits an event, and a deterioration logs a
 * warning. Users are notified by an alert.
 */
export function createPoolWatch({ core, pools }: Pick<StorageContext, 'core' | 'pools'>) {
  const known = new Map<string, PoolAlert>()
  return async (): Promise<void> => {
    for (const { id, name, state } of await pools.list()) {
      const before = known.get(id) ?? 'none'
      // An offline pool is a different problem, which the health check reports.
      if (state.status === 'offline' || state.alert === before) continue
      known.set(id, state.alert)
      core.events.resource('pools', id, 'updated')
      if (state.problem !== null && ORDER.indexOf(state.alert) > ORDER.indexOf(before))
        core.log.warn({ pool: name }, state.problem)
    }
  }
}
