import { setTimeout as pause } from 'node:timers/promises'
import type { Change } from '../../mgmt/api-types.ts'
import { hasCode } from '../client/errors.ts'
import type { Session } from './session.ts'
import { say, status } from './terminal.ts'

const POLL_MS = 250
/** A host that has lost its address does not close the connection. */
const SILENCE_MS = 10_000

const isUnderWay = (change: Change) => change.status === 'applying' || change.status === 'reverting'

/** The change once it is applied or reverted. Undefined if it has cut this client off, which is not a failure. */
async function settled({ client }: Session, path: string): Promise<Change | undefined> {
  for (;;) {
    const signal = AbortSignal.timeout(SILENCE_MS)
    try {
      const change = await client.get<Change>(path, { signal })
      if (!isUnderWay(change)) return change
      status(`${change.title}: ${change.status}`)
    } catch (error) {
      if (signal.aborted || hasCode(error, 'untrusted', 'unreachable', 'connection_lost')) return undefined
      throw error
    }
    await pause(POLL_MS)
  }
}

function sayHowToConfirm({ options }: Session, change: Change): void {
  const { id, addresses, confirmWithinSeconds, remainingSeconds } = change
  const where = (['context', 'site'] as const).map(key => (options[key] ? ` --${key} ${options[key]}` : '')).join('')
  if (addresses.length > 0) say(`The host is now at ${addresses.join(', ')}.`)
  const seconds = remainingSeconds ?? confirmWithinSeconds
  say(`This change reverts unless you confirm it within ${seconds} s: lqx${where} change confirm ${id}`)
}

/** Waits until a new change can be confirmed, or until a revert has ended and another change can begin. */
export async function finishChange(session: Session, accepted: Change): Promise<void> {
  const waits = session.options.wait !== false
  const last = waits ? await settled(session, `/changes/${accepted.id}`) : undefined
  const change = last ?? accepted
  if (session.options.json) session.show(change)
  if (waits && last === undefined) say('The host no longer responds at this address, or has another certificate.')
  if (accepted.status === 'reverting') say(`${change.title}: ${change.status}`)
  else if (change.status === 'reverted') throw new Error(`The change was reverted, because ${change.reason}.`)
  else sayHowToConfirm(session, change)
}

/** The host only takes a confirmation over a connection that was opened after the change had taken effect. */
export async function prepareConfirmation(session: Session, path: string): Promise<void> {
  const change = path.replace('/actions/confirm', '')
  // This reports a host that cannot be reached, without the pause that a change under way is given.
  if (isUnderWay(await session.client.get<Change>(change))) await settled(session, change)
  session.client.close()
}
