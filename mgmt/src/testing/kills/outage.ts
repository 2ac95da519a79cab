import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { Store } from '../../core/store/store.ts'
import type { Workers } from '../../core/workers/workers.ts'

/** Streams, and recoveries that wait for an earlier one, run for as long as the outage lasts. */
const QUIET = { everyMs: 20, polls: 10 }

/** The store of a host that has no quorum for a while: it can be read, and every commit fails. */
export function quorumOutage(store: Store, isOut: boolean) {
  let refused = 0
  const commit: Store['commit'] = async (...parameters) => {
    if (!isOut) return await store.commit(...parameters)
    refused += 1
    throw new ApiError('unavailable', 'There is no quorum.')
  }
  return {
    store: { ...store, commit },
    refused: () => refused,
    /** Brings the quorum back when the workers have tried what they can: none has begun or ended for a while. */
    async endWhenQuiet(workers: Workers): Promise<void> {
      let before = ''
      let polls = 0
      const isQuiet = () => {
        const now = JSON.stringify(workers.states().map(({ status, runs }) => `${status} ${runs}`))
        polls = now === before ? polls + 1 : 0
        before = now
        return polls >= QUIET.polls
      }
      await pollUntil(isQuiet, { everyMs: QUIET.everyMs, forMs: 10_000 })
      isOut = false
    },
  }
}
