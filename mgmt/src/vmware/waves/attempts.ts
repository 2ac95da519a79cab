import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { retry } from '../../core/lib/retry.ts'
import { CANCELLED } from '../../core/tasks/task-engine.ts'
import { sum } from '../assessment/figures.rules.ts'
import { failedWith, isTemporary } from '../sources/source.errors.ts'
import { copyAhead } from './copy.ts'
import { cutOver } from './cutover.ts'
import {
  canRetry,
  type Job,
  type JobControl,
  openSubject,
  statusOfSource,
  vmHere,
  type WaveContext,
  WindowClosed,
} from './job.ts'
import { isUndoing, mustPersist, undoOf } from './request.rules.ts'
import { returnToSource, StartedHere } from './return.ts'
import { awaitNewPassword, NotShutDown, SourceChanged } from './source.ts'
import type { Member, MemberState, Request, Wave } from './wave.kind.ts'
import { statusOf } from './wave.rules.ts'

/** Repeats a request until it ends, and decides what its end leaves behind. */

/** Without progress in between. Their pauses add up to three minutes. */
const MAX_FAILURES = 10
const MAX_MESSAGE = 1_000

const WORK: Record<Request['action'], (job: Job, request: Request) => Promise<void>> = {
  copy: (job, { at }) => copyAhead(job, at),
  'cut-over': cutOver,
  return: returnToSource,
}

export const messageOf = (error: unknown): string =>
  error instanceof ApiError
    ? error.message.slice(0, MAX_MESSAGE)
    : 'An unexpected error occurred. See the logs of the host.'

const isFinal = (error: unknown) =>
  error instanceof SourceChanged || error instanceof StartedHere || failedWith(error, 'missing')

const copiedBytes = ({ copy }: MemberState) => sum(copy?.disks ?? [], disk => disk.doneBytes)

/** Ends a request that has failed or was cancelled. Its undo is stored with the same write, so no crash can lose it. */
export async function failRequest(
  context: WaveContext,
  wave: Wave,
  member: Member,
  taskId: string,
  cause: unknown,
): Promise<void> {
  const state = await context.states.change(wave, member, {})
  const { request } = state
  if (request?.taskId !== taskId) return
  // A running guest depends on its stream, so the request stays, and the scheduler continues it.
  if (cause === CANCELLED && statusOf(state) === 'streaming') return
  const undo = undoOf(state, {
    existsHere: vmHere(context, state) !== undefined,
    mayBeShuttingDown: !(cause instanceof NotShutDown),
  })
  const reason = cause === CANCELLED ? undo && 'It was cancelled.' : messageOf(cause)
  const { requestor, at } = request
  await context.states.change(wave, member, {
    request: undo ? { ...undo, requestor, at, taskId: newId() } : null,
    error: isUndoing(state)
      ? `${state.error} That was not undone completely. ${reason ?? ''}`.trim()
      : (reason ?? null),
    failedRequest: at,
  })
}

/** Carries out the stored request of a VM. `wave` returns the wave as it is now. */
export async function carryOut(
  context: WaveContext,
  wave: () => Wave,
  member: Member,
  control: JobControl,
): Promise<void> {
  const { core, states, vms, retries } = context
  const [{ signal, taskId }, closing] = [control.task, core.workers.signal]
  let failures = 0
  let isRepeated = true

  const mayRepeat = async (job: Job, error: unknown) => {
    const persists = mustPersist(job.state())
    if (signal.aborted || closing.aborted || (persists ? isFinal(error) : !canRetry(error))) return false
    control.retrying(messageOf(error))
    if (failedWith(error, 'login')) await awaitNewPassword(job)
    // While VMware does not respond at all, attempts have no effect there, and nothing could be undone either.
    if (persists || (await statusOfSource(job).then(() => false, isTemporary))) return true
    failures += 1
    return failures < MAX_FAILURES
  }
  const attempt = async () => {
    let job: Job | undefined
    let bytesBefore = 0
    try {
      await vms.whenRecovered()
      job = { ...(await openSubject(context, wave(), member, signal)), ...control, failures }
      const { request } = job.state()
      bytesBefore = copiedBytes(job.state())
      if (request !== null) await WORK[request.action](job, request)
    } catch (error) {
      if (job === undefined) control.retrying(messageOf(error))
      else if (copiedBytes(job.state()) > bytesBefore) failures = 0
      isRepeated = job ? await mayRepeat(job, error) : canRetry(error)
      throw error
    }
  }

  const untilStored = { ...retries, signal: closing }
  try {
    await retry(attempt, { ...retries, signal, when: () => isRepeated && !closing.aborted })
  } catch (error) {
    if (error instanceof WindowClosed)
      return control.task.log('The window has closed. The copy continues in the next one.')
    const cause = signal.reason === CANCELLED ? CANCELLED : error
    if (cause === CANCELLED || !(signal.aborted || closing.aborted))
      await retry(() => failRequest(context, wave(), member, taskId, cause), untilStored)
    throw error
  }
  await retry(() => states.change(wave(), member, { request: null }), untilStored)
}
