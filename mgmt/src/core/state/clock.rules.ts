/** How far deletions by age trust the clock (ADR 186). All times are in milliseconds. Pure. */

const DAY = 86_400_000
/** The trusted time runs this much faster than the service, and so catches up after the host was off. */
const PACE = 1.1
/** A clock that has not jumped while the service ran for this long is taken to be right. */
const PROVEN_AFTER = 30 * DAY
/** Between two starts, a step forward cannot be told from a host that was off. */
const JUMP = { running: DAY, betweenStarts: 14 * DAY }
const REPORTED_FOR = DAY

export interface ClockState {
  /** The last reading of the clock. */
  read: number
  /** The latest time that is known to have come. */
  trusted: number
  /** The last jump, negative for one backwards, and how long the service has run since. */
  jump: number
  sinceJump: number
}

export const firstState = (now: number, trusted = now): ClockState => ({ read: now, trusted, jump: 0, sinceJump: 0 })

/** The state when the clock reads `now`, after the service has run for `ran` more; undefined at its start. */
export function advance(state: ClockState, now: number, ran?: number): ClockState {
  const step = now - state.read - (ran ?? 0)
  const hasJumped = step < -JUMP.running || step > (ran === undefined ? JUMP.betweenStarts : JUMP.running)
  const earned = Math.max(state.trusted, Math.min(now, state.trusted + PACE * (ran ?? 0)))
  if (hasJumped) return { read: now, trusted: earned, jump: step, sinceJump: 0 }
  // A smaller step raises no alert, but has to prove itself too.
  if (step > JUMP.running) return firstState(now, earned)
  const sinceJump = state.sinceJump + (ran ?? 0)
  return { read: now, trusted: sinceJump < PROVEN_AFTER ? earned : now, jump: state.jump, sinceJump }
}

export const recentJump = ({ jump, sinceJump }: ClockState): number | undefined =>
  jump !== 0 && sinceJump < REPORTED_FOR ? jump : undefined
