import type { StorageContext } from '../storage.context.ts'
import type { Holder } from './claim.rules.ts'

/** Comparing costs no I/O. It bounds how long a pool names the former host of a VM after a live migration. */
const COMPARE_MS = 3_000
const INCOMPLETE_MS = 15_000
/** Finds the volumes that were taken from this host while it was running. */
const COMPLETE_MS = 5 * 60_000

/** Updates the claims in each shared pool when this host has gained or lost a volume there, or obeys another store. */
export function keepClaims({ core, pools, records, claims }: StorageContext, self: () => Holder): void {
  const updated = new Map<string, { inputs: string; until: number }>()
  const inputsOf = (poolId: string) => {
    const own = [...records.volumes.all()].filter(each => each.config.poolId === poolId && core.owns(each))
    return JSON.stringify([self(), own.flatMap(({ id, phase }) => (phase === 'ready' ? id : []))])
  }
  const isOnline = (poolId: string) =>
    pools.sharedPools().some(({ id, status }) => id === poolId && status === 'online')
  const isDue = (poolId: string) => {
    const last = updated.get(poolId)
    return isOnline(poolId) && (last?.inputs !== inputsOf(poolId) || performance.now() > last.until)
  }

  const updates = core.workers.addKeyed('volume-claims', {
    title: 'Recording in shared pools which volumes this host holds',
    retryMs: INCOMPLETE_MS,
    mayHang: true,
    async run(poolId) {
      if (!isDue(poolId)) return
      const inputs = inputsOf(poolId)
      const isComplete = await claims.update(poolId)
      updated.set(poolId, { inputs, until: performance.now() + (isComplete ? COMPLETE_MS : INCOMPLETE_MS) })
    },
  })
  core.workers.add('volume-holders', {
    title: 'Watching which volumes this host holds',
    everyMs: COMPARE_MS,
    atOnce: true,
    when: () => pools.sharedPools().length > 0,
    run() {
      for (const { id } of pools.sharedPools()) if (isDue(id)) updates.wake(id)
    },
  })
}
