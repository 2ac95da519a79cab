import type { Core } from '../../core/api/ports.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { GuestPort } from '../vm.port.ts'
import { migrationStore } from './migration.store.ts'

const POLL_MS = 500

/** In post-copy, a guest runs on a host that does not own it yet, and so does not list it. */
export const arrivalsIn =
  (core: Pick<Core, 'store' | 'tasks'>): GuestPort['awaitArrivals'] =>
  async (hostId, { signal, log }, forMs) => {
    const migrations = migrationStore(core)
    const awaited = new Set<string>()
    const haveArrived = async () => {
      for (const id of new Set([...(await migrations.vmIds()), ...awaited])) {
        const migration = await migrations.get(id)
        if (migration?.phase === 'sending' && migration.postCopy && migration.targetId === hostId) {
          if (!awaited.has(id)) log(`Waiting for a post-copy migration from ${migration.sourceName}`)
          awaited.add(id)
        } else if (migration?.hostId !== hostId && !core.tasks.isLocked(id)) awaited.delete(id)
      }
      return awaited.size === 0
    }
    // A store that cannot be read must not prevent a reboot.
    await pollUntil(() => haveArrived().catch(() => true), { everyMs: POLL_MS, forMs, signal })
  }
