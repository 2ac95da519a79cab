import { setTimeout as delay } from 'node:timers/promises'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { GuestsElsewhere } from './guest-shutdown.port.ts'

export interface GuestShutdownTimes {
  /** Milliseconds that all guests have in total before they are forced off. */
  deadlineMs: number
  pollMs?: number
}

type Guest = Awaited<ReturnType<GuestPort['running']>>[number]

type Positioned = Pick<Guest, 'startPosition'>

const positionOf = ({ startPosition }: Positioned): number => startPosition ?? Number.POSITIVE_INFINITY

/** Maximum number of names in a log line. */
const SHOWN = 5

const namesOf = (guests: readonly Guest[]): string => {
  const names = guests.slice(0, SHOWN).map(guest => guest.name)
  return guests.length > SHOWN ? `${names.join(', ')} and ${guests.length - SHOWN} more` : names.join(', ')
}

const machines = (count: number): string => (count === 1 ? '1 virtual machine' : `${count} virtual machines`)

/**
 * Shuts down all VMs of a host before it goes down, in reverse start order: those with the same position, and all
 * without one, are asked together. The next group is asked when these are off, or have used their share of the time.
 * Those still running at the deadline are forced off. Paused guests are resumed first, because they cannot react. An
 * unresponsive hypervisor is retried until the deadline and does not hold up the host any longer. Rejects only when the
 * task is cancelled; the host then stays up.
 */
export async function endGuests(
  guests: Pick<GuestPort, 'running' | 'act'>,
  hostId: string,
  task: Pick<TaskContext, 'signal' | 'log' | 'progress'>,
  { deadlineMs, pollMs = 1000 }: GuestShutdownTimes,
  elsewhere?: GuestsElsewhere,
): Promise<void> {
  const deadline = Date.now() + deadlineMs
  const notified = new Set<string>()
  let lastLine = ''
  const logOnce = (line: string) => {
    if (line !== lastLine) task.log(line)
    lastLine = line
  }
  const act = async (guest: Guest, action: Parameters<GuestPort['act']>[1]) => {
    try {
      await guests.act(guest.id, action)
    } catch (error) {
      task.log(`${guest.name}: ${error instanceof Error ? error.message : String(error)}`)
    }
  }
  const shutDown = async (guest: Guest) => {
    if (guest.isPaused) await act(guest, 'resume')
    await act(guest, 'shutdown')
  }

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
    if (left === undefined) logOnce('The virtualisation service is not responding. Retrying')
    else {
      const seconds = Math.ceil(deadlineMs / 1000)
      logOnce(`Waiting up to ${seconds} s for ${machines(left.length)} to shut down: ${namesOf(left)}`)
    }
    takeTurns([...(left ?? []), ...(elsewhere ? await elsewhere() : [])])
    for (const guest of (left ?? []).filter(guest => positionOf(guest) >= turn)) {
      // Not awaited: with a guest agent this takes until the guest has shut down.
      if (!notified.has(guest.id)) void shutDown(guest)
      notified.add(guest.id)
    }
    if (notified.size > 0) task.progress(notified.size - (left?.length ?? notified.size), notified.size)
    await delay(Math.min(pollMs, Math.max(0, deadline - Date.now())), undefined, { signal: task.signal })
  }
  if (left !== undefined && left.length > 0) {
    task.log(`Forcing off ${machines(left.length)} that did not shut down in time: ${namesOf(left)}`)
    await Promise.all(left.map(guest => act(guest, 'stop')))
  }
  if (notified.size > 0) task.progress(notified.size, notified.size)
}
