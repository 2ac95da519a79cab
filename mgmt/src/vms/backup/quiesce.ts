import { z } from 'zod'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { type BackupContext, messageOf } from './backup.context.ts'

/** After this time the guest is thawed, whatever has happened. */
const FROZEN_SECONDS = 90

/** Runs `capture`, with the file systems of the guest frozen if possible. Resolves with whether they were. */
export async function whileFrozen(
  { agentOf, guests }: BackupContext,
  vmId: string,
  capture: () => Promise<void>,
  { log }: Pick<TaskContext, 'log'>,
): Promise<boolean> {
  const status = () => agentOf(vmId)('guest-fsfreeze-status', z.string()).catch(() => undefined)
  const succeeds = (step: Promise<void>, what: string) =>
    step.then(
      () => true,
      error => {
        log(`The file systems could not be ${what}: ${messageOf(error)}`)
        return false
      },
    )
  const before = await status()
  if (before === undefined) log('The guest agent is not responding, so the backup is crash-consistent')
  // A guest that a user has frozen stays so.
  const isOurs = before === 'thawed' && (await succeeds(guests.freeze(vmId, FROZEN_SECONDS), 'frozen'))
  let wasFrozen = false
  try {
    await capture()
    wasFrozen = (isOurs || before === 'frozen') && (await status()) === 'frozen'
  } finally {
    // Windows ends a freeze after ten seconds, and reports that only now.
    if (isOurs && !(await succeeds(guests.thaw(vmId), 'thawed'))) wasFrozen = false
  }
  return wasFrozen
}
