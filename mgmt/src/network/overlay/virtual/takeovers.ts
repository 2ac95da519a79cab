import type { Core } from '../../../core/api/ports.ts'
import type { AnnouncementDriver } from '../overlay.driver.ts'
import type { OverlayNetwork } from '../ovn.render.ts'
import { holderStore } from './holder.store.ts'
import { type Standby, standbysIn } from './virtual.rules.ts'

/** Asking finds a holder whose announcement was missed, or came before the address was declared. */
const ASK_EVERY_MS = 5_000
/** Each takeover reconfigures all hosts, and guests can announce at any rate. */
const PAUSE_MS = 1_000

/** Records it when a guest on this host takes over a virtual address. Returns a function that takes the routed networks. */
export function watchTakeovers(core: Pick<Core, 'store' | 'workers' | 'owns'>, driver: AnnouncementDriver) {
  const holders = holderStore(core.store)
  let standbys: readonly Standby[] = []
  let askedAt = Number.NEGATIVE_INFINITY

  const watch = core.workers.add('virtual-addresses', {
    title: 'Following virtual addresses',
    pauseMs: PAUSE_MS,
    maxRetryMs: PAUSE_MS,
    mayHang: true,
    async run({ again }) {
      if (standbys.length === 0) return
      again(PAUSE_MS)
      if (performance.now() - askedAt >= ASK_EVERY_MS) {
        askedAt = performance.now()
        await driver.askFor(standbys)
      }
      const announced = await driver.awaitAnnouncements(ASK_EVERY_MS)
      for (const standby of standbys) {
        const adapterId = standby.adapterIds.find(id => id === announced.get(standby.port))
        if (adapterId !== undefined) await holders.put({ ...standby, adapterId })
      }
    },
  })

  return (routed: readonly OverlayNetwork[]): void => {
    standbys = routed.flatMap(network => standbysIn(network, hostId => core.owns({ hostId })))
    if (standbys.length > 0) watch.wake()
  }
}
