import type { Change, ChangeKind, ChangeStatus } from './change.schema.ts'

/** Events in the life of a change. */
export type ChangeEvent = 'applied' | 'confirm' | 'kept' | 'revert' | 'undone'

/** All transitions. An unconfirmed change ends as `reverted`. A confirmed one is completed even after a crash. */
const NEXT: Record<ChangeStatus, Partial<Record<ChangeEvent, ChangeStatus>>> = {
  applying: { applied: 'waiting', revert: 'reverting' },
  waiting: { confirm: 'confirming', revert: 'reverting' },
  // Only reverted when it cannot be saved, for example on a full disk.
  confirming: { kept: 'confirmed', revert: 'reverting' },
  reverting: { undone: 'reverted' },
  confirmed: {},
  reverted: {},
}

/** Whether a mistake in it can cut a host off from its cluster until the revert, which comes later than fencing. */
export const CAN_CUT_OFF: Readonly<Record<ChangeKind, boolean>> = {
  'management-network': true,
  'host-networks': true,
  'interface-tuning': true,
  // It does not apply to the ports of the cluster.
  firewall: false,
  certificate: false,
  'host-name': false,
  kernel: false,
}

/** The status after an event; undefined when the event is not possible. */
export function nextStatus(status: ChangeStatus, event: ChangeEvent): ChangeStatus | undefined {
  return NEXT[status][event]
}

export function isOver(status: ChangeStatus): boolean {
  return status === 'confirmed' || status === 'reverted'
}

/** How the service handles a change that it finds on start. */
export function afterRestart(
  status: ChangeStatus,
  sameBoot: boolean,
): { act: 'nothing' } | { act: 'keep' } | { act: 'revert'; reason: string } {
  if (isOver(status)) return { act: 'nothing' }
  if (status === 'confirming') return { act: 'keep' }
  const what = sameBoot ? 'the service' : 'the host'
  return { act: 'revert', reason: `${what} was restarted before the change was confirmed` }
}

/** Remaining seconds. Both times come from a monotonic clock, so that setting the time of day has no effect. */
export function remainingSeconds(appliedAtMs: number, withinSeconds: number, nowMs: number): number {
  return Math.max(0, Math.ceil(withinSeconds - (nowMs - appliedAtMs) / 1000))
}

export interface Confirmation {
  /** When the connection of the confirming request was opened; undefined when that is not known. */
  connectedAtMs: number | undefined
  appliedAtMs: number
}

/** Why a change cannot be confirmed; undefined when it can. */
export function whyNotConfirm(status: ChangeStatus): string | undefined {
  if (nextStatus(status, 'confirm') !== undefined) return undefined
  if (status === 'applying') return 'The change is still being applied. Try again in a moment.'
  if (status === 'confirming' || status === 'confirmed') return 'The change is already confirmed.'
  return 'The change was already reverted.'
}

/** True when the connection was opened after the change took effect, which proves that the host is still reachable. */
export function isProof({ connectedAtMs, appliedAtMs }: Confirmation): boolean {
  return connectedAtMs !== undefined && connectedAtMs > appliedAtMs
}

/** Why a change cannot be reverted; undefined when it can. */
export function whyNotRevert(status: ChangeStatus): string | undefined {
  if (status === 'applying' || status === 'waiting') return undefined
  return status === 'reverting' || status === 'reverted'
    ? 'The change is already being reverted.'
    : 'The change is already confirmed. To undo it, make another change.'
}

/** Why no other setting of this host can be changed now; undefined when it can. */
export function whyNotChange(current: Pick<Change, 'status' | 'title'> | undefined): string | undefined {
  if (current === undefined || isOver(current.status)) return undefined
  return `Not possible now: "${current.title}" is pending. Confirm or revert it first.`
}
