import type { Cutover, MemberState, Request, RequestOptions } from './wave.kind.ts'

/** What follows from a request, and from its failure. */

/** How long an undo waits for a guest that may be shutting down, so that it does not end up off on both sides. */
const SHUTDOWN_GRACE_SECONDS = 120

export const isUndoing = ({ request, error }: MemberState): boolean => request !== null && error !== null

/** Without the field: VMware only reports the addresses of a running guest. */
export const wasRunning = (cutover: Cutover): boolean => cutover.wasRunning ?? cutover.addresses.length > 0

export const willStart = (
  { start, keepPowerState }: RequestOptions,
  vm: { isTemplate: boolean; wasRunning: boolean },
): boolean => start === true && !vm.isTemplate && (vm.wasRunning || !keepPowerState)

export const startsAfter = (options: RequestOptions, cutover: Cutover): boolean =>
  willStart(options, { ...cutover, wasRunning: wasRunning(cutover) })

/** Ending these requests could leave the VM down on both sides, so they also outlast refusals. */
export const mustPersist = (state: MemberState): boolean =>
  isUndoing(state) || (state.request?.action === 'cut-over' && state.cutover?.phase === 'started')

/** What gets the VM running again where it was before its request, if that is needed and safe. */
export function undoOf(
  state: MemberState,
  { existsHere, mayBeShuttingDown }: { existsHere: boolean; mayBeShuttingDown: boolean },
): (RequestOptions & Pick<Request, 'action'>) | undefined {
  const { request, cutover } = state
  if (request === null || cutover === null || isUndoing(state)) return undefined
  const mayHaveRun = cutover.phase === 'started' || cutover.phase === 'complete'
  if (request.action === 'return') {
    const isNeeded = request.wasRunning !== undefined || cutover.streamed !== null
    return existsHere && mayHaveRun && isNeeded ? { action: 'cut-over', start: request.wasRunning === true } : undefined
  }
  // The return would delete a VM that lacks part of its disks, which only a user may decide.
  if (mayHaveRun || (existsHere && cutover.streamed !== null)) return undefined
  const isPending = mayBeShuttingDown && cutover.phase === 'preparing' && cutover.stamp === null
  const shutdownSeconds = isPending ? Math.min(SHUTDOWN_GRACE_SECONDS, request.shutdownSeconds ?? 0) : 0
  return { action: 'return', start: wasRunning(cutover), shutdownSeconds }
}
