import type { Core, Service } from '../core/api/ports.ts'
import { withDeadline } from '../core/lib/deadline.ts'
import { BOOKING_MS, type Meters } from './meters.ts'

/** Events come in bursts. */
const SETTLE_MS = 1_000
/** Without quorum, the last booking must not hold up the shutdown. */
const CLOSE_MS = 2_000

/** Runs the meters: on events of VMs, and on one slow timer, which `tidy` shares. */
export function createMetering(
  { events, log }: Pick<Core, 'events' | 'log'>,
  meters: Meters,
  tidy: () => Promise<void>,
): Service {
  let timer: NodeJS.Timeout | undefined
  let settling: NodeJS.Timeout | undefined
  let unsubscribe = () => {}
  const report = (error: unknown) => log.warn({ err: error }, 'usage could not be saved yet')

  const lookSoon = () => {
    settling ??= setTimeout(() => {
      settling = undefined
      meters.look()
    }, SETTLE_MS).unref()
  }
  const subscribe = () => {
    unsubscribe = events.subscribe(
      undefined,
      event => {
        if (event.type === 'resource' && event.kind === 'vms') lookSoon()
      },
      subscribe,
    )
  }

  return {
    async start() {
      await meters.resume()
      subscribe()
      timer = setInterval(
        () => meters.bookCompute().then(meters.bookAllocated).then(tidy).catch(report),
        BOOKING_MS,
      ).unref()
    },
    async close() {
      if (timer === undefined) return
      clearInterval(timer)
      timer = undefined
      clearTimeout(settling)
      unsubscribe()
      await withDeadline(meters.bookCompute(), CLOSE_MS, 'the cluster is not responding').catch(report)
    },
  }
}
