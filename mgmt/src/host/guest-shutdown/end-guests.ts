import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { RunningGuest as Guest, GuestPort } from '../../vms/vm.port.ts'
import type { GuestsElsewhere } from './guest-shutdown.port.ts'
import { shutdownMsOf } from './shutdown.rules.ts'

export interface GuestShutdownTimes {
  /** Milliseconds that all guests have in total before they are stopped. */
  deadlineMs: number
  pollMs?: number
}

export type Guests = Pick<GuestPort, 'running' | 'act'>
export type Work = Pick<TaskContext, 'signal' | 'log' | 'progress'>

type Positioned = Pick<Guest, 'startPosition'>

const positionOf = ({ startPosition }: Positioned): number => startPosition ?? Number.POSITIVE_INFINITY

/** Maximum number of names in a log line. */
const SHOWN = 5

const namesOf = (guests: readonly Guest[]): string => {
  const names = guests.slice(0, SHOWN).map(guest => guest.name)
  return guests.length > SHOWN ? `${names.join(', ')} and ${guests.length - SHOWN} more` : names.join(', ')
}

const machines = (count: number): string => (count === 1 ? '1 virtual machine' : `${count} virtual machines`)

const SILENT = 'The virtualisation service is not responding'

/** The requests to guests, with their failures in the log of the task. */
function requestsTo(guests: Guests, task: Work) {
  let lastLine = ''
  const act = async (guest: Guest, action: Parameters<GuestPort['act']>[1]) => {
    try {
      await guests.act(guest.id, action)
    } catch (error) {
      task.log(`${guest.name}: ${error instanceof Error ? error.message : String(error)}`)
    }
  }
  return {
    logOnce(line: string) {
      if (line !== lastLine) task.log(line)
      lastLine = line
    },
    /** A paused guest cannot react. With a guest agent, this takes until the guest has shut down. */
    async shutDown(guest: Guest) {
      if (guest.isPaused) await act(guest, 'resume')
      await act(guest, 'shutdown')
    },
    async stop(late: readonly Guest[]) {
      task.log(`Stopping ${machines(late.length)} that did not shut down in time: ${namesOf(late)}`)
      await Promise.all(late.map(guest => act(guest, 'stop')))
    },
  }
}

/**
 * Shuts down all VMs of a host for planned work, in reverse start order: the next position is asked when the one before
 * is off. Each guest has `timeoutMs` from then on, and a large one more. One that takes longer is stopped with `force`.
 * Without it, this throws `illegal_state`, and `unavailable` when the hypervisor does not say what runs.
 */
export async function shutDownInOrder(
  guests: Guests,
  hostId: string,
  task: Work,
  { timeoutMs, force, pollMs = 1000 }: { timeoutMs: number; force: boolean; pollMs?: number },
): Promise<void> {
  const { logOnce, shutDown, stop } = requestsTo(guests, task)
  const deadlines = new Map<string, number>()
  const stopped = new Set<string>()
  let respondedAt = Date.now()
  let total = 0
  for (; ; await delay(pollMs, undefined, { signal: task.signal })) {
    task.signal.throwIfAborted()
    const left = (await guests.running(hostId).catch(() => undefined))?.filter(({ id }) => !stopped.has(id))
    if (left === undefined) {
      logOnce(`${SILENT}. Retrying`)
      if (Date.now() < respondedAt + timeoutMs) continue
      if (force) return
      throw new ApiError('unavailable', `${SILENT}, so VMs may still be running. Use force to continue regardless.`)
    }
    respondedAt = Date.now()
    total = Math.max(total, left.length)
    if (total > 0) task.progress(total - left.length, total)
    if (left.length === 0) return
    const turn = Math.max(...left.map(positionOf))
    for (const guest of left.filter(guest => positionOf(guest) === turn && !deadlines.has(guest.id))) {
      deadlines.set(guest.id, respondedAt + shutdownMsOf(timeoutMs, guest.memoryMiB))
      void shutDown(guest)
    }
    const asked = left.filter(({ id }) => deadlines.has(id))
    const late = asked.filter(({ id }) => respondedAt >= (deadlines.get(id) ?? 0))
    if (force && late.length > 0) {
      await stop(late)
      for (const { id } of late) stopped.add(id)
    } else if (late.length === asked.length) {
      // Not before: a guest that is still shutting down could not be started again after the failure.
      const advice = 'Shut down or stop them yourself, or use force to stop them.'
      throw new ApiError('illegal_state', `These VMs did not shut down in time: ${namesOf(late)}. ${advice}`)
    } else logOnce(`Waiting for ${machines(asked.length)} to shut down: ${namesOf(asked)}`)
  }
}

/**
 * Shuts down all VMs of a host that goes down in any case, in reverse start order: those with the same position, and all
 * without one, are asked together. The next group is asked when these are off, or have used their share of the time.
 * Those still running at the deadline are stopped. An unresponsive hypervisor is retried until the deadline and does not
 * hold up the host any longer. Rejects only when the task is cancelled.
 */
export async function endGuests(
  guests: Guests,
  hostId: string,
  task: Work,
  { deadlineMs, pollMs = 1000 }: GuestShutdownTimes,
  elsewhere?: GuestsElsewhere,
): Promise<void> {
  const deadline = Date.now() + deadlineMs
  const notified = new Set<string>()
  const { logOnce, shutDown, stop } = requestsTo(guests, task)

  /** Guests from this position on are asked. */
  let turn = Number.POSITIVE_INFINITY
  let turnEnds = 0
  const takeTurns = (left: readonly Positioned[]) => {
    const isDone = left.every(guest => positionOf(guest) < turn)
    if (!isDone && Date.now() < turnEnds) return
    const later = new Set(left.map(positionOf).filter(position => position < turn || turnEnds === 0))
    if (later.size === 0) return
    turn = Math.max(...later)
    turnEnds = Date.now() + (deadline - Date.now()) / later.size
  }

  let left: Guest[] | undefined
  for (;;) {
    task.signal.throwIfAborted()
    left = await guests.running(hostId).catch(() => undefined)
    if (left?.length === 0 || Date.now() >= deadline) break
    if (left === undefined) logOnce(`${SILENT}. Retrying`)
    else {
      const seconds = Math.ceil(deadlineMs / 1000)
      logOnce(`Waiting up to ${seconds} s for ${machines(left.length)} to shut down: ${namesOf(left)}`)
    }
    takeTurns([...(left ?? []), ...(elsewhere ? await elsewhere() : [])])
    for (const guest of (left ?? []).filter(guest => positionOf(guest) >= turn)) {
      if (!notified.has(guest.id)) void shutDown(guest)
      notified.add(guest.id)
    }
    if (notified.size > 0) task.progress(notified.size - (left?.length ?? notified.size), notified.size)
    await delay(Math.min(pollMs, Math.max(0, deadline - Date.now())), undefined, { signal: task.signal })
  }
  if (left !== undefined && left.length > 0) await stop(left)
  if (notified.size > 0) task.progress(notified.size, notified.size)
}
