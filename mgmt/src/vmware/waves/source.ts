import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import type { SourceStatus } from '../sources/source.driver.ts'
import { failedWith, SourceError } from '../sources/source.errors.ts'
import { addNote, type Job, type Observed, type Subject, statusOfSource } from './job.ts'
import type { Cutover, Request } from './wave.kind.ts'
import { withMovedNote, withoutMovedNote } from './wave.rules.ts'

/** The power and the settings of the VM in VMware. */

const POLLS = { everyMs: 250, maxEveryMs: 2_000 }
/** ESXi locks an account for this long after five wrong passwords. */
export const LOCKOUT_MS = 15 * 60_000

/** What was read from the source is out of date. Retrying does not help. */
export class SourceChanged extends ApiError {
  readonly isRunning: boolean

  constructor({ power }: Pick<SourceStatus, 'power'>, advice = '') {
    super(
      'illegal_state',
      `The VM was powered on or changed in VMware meanwhile, so its copy is out of date. ${advice}`.trim(),
    )
    this.isRunning = power !== 'off'
  }
}

/** The source keeps running, and there is no shutdown to wait for. */
export class NotShutDown extends ApiError {
  constructor(message: string) {
    super('illegal_state', message)
  }
}

/** A source that is seen running has changed, whatever VMware reports about its disks later. */
export async function outdateCopy({ state, save }: Subject): Promise<void> {
  const { copy } = state()
  if (copy?.stamp) await save({ copy: { ...copy, stamp: null } })
}

export async function requireOff(subject: Subject): Promise<SourceStatus> {
  const status = await statusOfSource(subject)
  if (status.power === 'off') return status
  await outdateCopy(subject)
  throw new SourceChanged(status)
}

/** Whether the source is off within that time. Throws when it has booted again since `bootedAt`. */
export async function awaitOff(job: Job, seconds = 0, bootedAt: string | null = null): Promise<boolean> {
  const isOff = async () => {
    const now = await statusOfSource(job)
    if (now.power !== 'off' && bootedAt && now.bootedAt && now.bootedAt !== bootedAt)
      throw new NotShutDown('The VM was powered on again in VMware.')
    return now.power === 'off'
  }
  return (await pollUntil(isOff, { ...POLLS, forMs: seconds * 1000, signal: job.signal })) === true
}

export async function shutDownSource(
  job: Job,
  { force, shutdownSeconds }: Request,
  { bootedAt }: SourceStatus,
): Promise<void> {
  const { source, member, signal } = job
  job.step('Shutting down in VMware')
  let seconds = shutdownSeconds
  await source.shutDown(member.ref, signal).catch(error => {
    if (!(error instanceof SourceError) || error.reason === 'unavailable') throw error
    if (error.reason !== 'no-tools' && error.reason !== 'licence') throw new NotShutDown(error.message)
    if (force && error.reason === 'no-tools') seconds = 0
    else job.step(`Waiting for you to shut the guest down. ${error.message}`)
  })
  if (await awaitOff(job, seconds, bootedAt)) return
  if (!force) {
    const advice = 'If it still does, it stays off. Shut it down yourself, or allow the cutover to power it off.'
    throw new NotShutDown(`The guest did not shut down within ${shutdownSeconds} seconds. ${advice}`)
  }
  job.step('Powering off in VMware')
  await source.powerOff(member.ref, signal)
}

/** The adapters that were connected before the cutover, and are not set to `startConnected`. */
export const adaptersToSet = ({ nics }: InventoryVm, cutover: Cutover | null, startConnected: boolean) =>
  nics
    .filter(({ key, startsConnected }) => cutover?.connectedKeys.includes(key) && startsConnected !== startConnected)
    .map(({ key }) => ({ key, startConnected }))

/**
 * Connects the adapters of the source again, or disconnects them and says in its notes that it has moved. Unless the
 * adapters `areRequired`, a refusal by VMware only leaves a note.
 */
export async function setSourceConnected(job: Job, isConnected: boolean, areRequired = isConnected): Promise<void> {
  const { source, member, signal } = job
  await (isConnected ? statusOfSource(job) : requireOff(job))
  const facts = await source.vm(member.ref, signal)
  const adapters = adaptersToSet(facts, job.state().cutover, isConnected)
  const notes = isConnected ? withoutMovedNote(facts.notes) : withMovedNote(facts.notes)
  if (facts.isTemplate || (adapters.length === 0 && notes === facts.notes)) return
  job.step(isConnected ? 'Reconnecting the VM in VMware' : 'Disconnecting the VM in VMware')
  await source.reconfigure(member.ref, { notes, adapters }, signal).catch(error => {
    if (!failedWith(error, 'licence', 'privilege') || (areRequired && adapters.length > 0)) throw error
    const left = isConnected
      ? 'Its notes in VMware still say that it has moved.'
      : 'Its network adapters in VMware are still connected, so keep it off there.'
    return addNote(job, `${left} ${error.message}`)
  })
}

/** Further logins with a rejected password would lock the account, so this waits for an edit of the source. */
export async function awaitNewPassword({ sources, wave, source, signal }: Observed): Promise<void> {
  const isEdited = async () => (await sources.connection(wave.config.vmwareSourceId)) !== source
  await pollUntil(isEdited, { ...POLLS, forMs: LOCKOUT_MS, signal })
}
