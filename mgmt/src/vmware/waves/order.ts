import { ApiError } from '../../core/api/errors.ts'
import type { Activity } from './activity.ts'
import type { JobControl } from './job.ts'
import type { MemberStates } from './member.store.ts'
import type { Member, Request, Wave } from './wave.kind.ts'

/** How long a VM that is down waits for an earlier one that is being retried. */
const MAX_WAIT_MS = 300_000

/** The earlier VM that a cutover has to wait for before this step. Throws when it must not go on at all. */
export async function predecessorOf(
  { states, activities }: { states: MemberStates; activities: ReadonlyMap<string, Activity> },
  { wave, member, request }: { wave: Wave; member: Member; request: Request },
  step: Parameters<JobControl['awaitTurn']>[0],
): Promise<Member | undefined> {
  const { vms } = wave.config
  const { at, continueOnFailure } = request
  let awaited: Member | undefined
  for (const earlier of vms.slice(
    0,
    vms.findIndex(({ id }) => id === member.id),
  )) {
    const { lane, demand, retrying } = activities.get(earlier.id) ?? {}
    const isAhead = lane?.action === 'cut-over'
    const isStuck = isAhead && step === 'start' && retrying && performance.now() - retrying.since > MAX_WAIT_MS
    if (isStuck || (await states.get(wave, earlier)).failedRequest === at) {
      if (continueOnFailure) continue
      const advice = 'Correct that first, or choose to continue after a failure.'
      throw new ApiError('illegal_state', `"${earlier.name}" comes before it, and was not cut over. ${advice}`)
    }
    // A VM announces its demand when it has passed its check.
    if (isAhead && (step === 'start' || (retrying ? !continueOnFailure : demand === undefined))) awaited = earlier
  }
  return awaited
}
