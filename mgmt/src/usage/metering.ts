import type { Core, Service } from '../core/api/ports.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import { BOOKING_MS, type Meters } from './meters.ts'

/** Events come in bursts. */
const PAUSE_MS = 1_000
/** Each run reads all volumes and snapshots. */
const ALLOCATIONS_PAUSE_MS = 30_000
/** Without quorum, the last booking must not hold up the shutdown. */
const CLOSE_MS = 2_000

/** Runs the meters: on events of what they measure, and on one slow timer, which `tidy` shares. */
export function createMetering(
  core: Pick<Core, 'workers' | 'log'>,
  meters: Meters,
  tidy: () => Promise<void>,
): Service {
  const workers = core.workers.group()
  const book = () => meters.bookCompute().then(meters.bookAllocated).then(tidy)
  return {
    async start() {
      await meters.resume()
      workers.add('usage-meters', { title: 'Metering VMs', on: ['vms'], pauseMs: PAUSE_MS, run: () => meters.update() })
      workers.add('usage-allocations', {
        title: 'Metering storage',
        atOnce: true,
        on: ['volumes', 'images', 'snapshots', 'routers'],
        pauseMs: ALLOCATIONS_PAUSE_MS,
        run: meters.updateAllocated,
      })
      workers.add('usage-booking', { title: 'Saving the usage of projects', everyMs: BOOKING_MS, run: book })
    },
    async close() {
      const last = workers.close().then(meters.bookCompute)
      await withDeadline(last, CLOSE_MS, 'the cluster is not responding').catch(error =>
        core.log.warn({ err: error }, 'usage could not be saved yet'),
      )
    },
  }
}
