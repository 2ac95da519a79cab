import { newId } from '../../core/lib/id.ts'
import { retry } from '../../core/lib/retry.ts'
import type { SourceAccess } from '../sources/source.driver.ts'
import { isTemporary, SourceError } from '../sources/source.errors.ts'
import { needsFullCopy } from './check.rules.ts'
import { checkCutover, chooseMethod, demandOf, refuseObstacles } from './check.ts'
import { cleanUpSource, copyStopped, currentCopy, requireUnchanged } from './copy.ts'
import { addNote, advance, canRetry, type Job, surveyVm, vmHere } from './job.ts'
import { isUndoing, startsAfter, wasRunning } from './request.rules.ts'
import { hasSameContent, mayStream } from './source.rules.ts'
import {
  awaitOff,
  NotShutDown,
  outdateCopy,
  requireOff,
  SourceChanged,
  setSourceConnected,
  shutDownSource,
} from './source.ts'
import { prepareStream, streamDisks } from './stream.ts'
import { noteHandover } from './volumes.ts'
import type { Copy, Cutover, Request } from './wave.kind.ts'

/** The steps of a cutover. One that fails before the guest may have run here is undone by a return (adr/0187). */

/** vCenter may report the last writes of a guest late, which looks like a change during the copy. */
const MAX_COPIES = 3
/** The VMs after it do not wait longer for the last look at its source. */
const LAST_LOOK_MS = 10_000

function cutoverOf(job: Job): Cutover {
  const { cutover } = job.state()
  if (cutover === null) throw new Error('the cutover has not been recorded')
  return cutover
}

/** Checks the VM, and uses the one shutdown that its request allows. */
async function beginDowntime(job: Job, request: Request): Promise<SourceAccess> {
  await job.awaitTurn('shutdown')
  job.step('Checking the VM')
  const surveyed = await surveyVm(job)
  const { status, facts } = surveyed
  const isRunning = status.power !== 'off'
  if (isRunning) await outdateCopy(job)
  const verdict = await checkCutover(job, surveyed, request, job.otherDemands())
  refuseObstacles(verdict)
  job.announce(demandOf(job, surveyed, verdict.willStart))
  await job.awaitTurn('shutdown')

  const earlier = job.state().cutover
  const cutover: Cutover = {
    isTemplate: facts.isTemplate,
    addresses: earlier?.addresses ?? facts.nics.flatMap(({ addresses }) => addresses),
    connectedKeys:
      earlier?.connectedKeys ?? facts.nics.flatMap(({ key, startsConnected }) => (startsConnected ? key : [])),
    wasRunning: isRunning || (earlier !== null && wasRunning(earlier)),
    phase: 'preparing',
    vmId: null,
    stamp: isRunning ? null : status.revision,
    streamed: null,
  }
  await job.save({ cutover, request: { ...request, mayShutDown: false }, hasReturned: false })
  if (isRunning) await shutDownSource(job, request, status)
  return surveyed
}

/** A source that is on may still be shutting down, or may have been started again. It is left alone in both cases. */
async function resumeDowntime(job: Job, { shutdownSeconds }: Request): Promise<undefined> {
  if (cutoverOf(job).stamp !== null) return
  job.step('Waiting for the guest to shut down in VMware')
  if (!(await awaitOff(job, shutdownSeconds)))
    throw new NotShutDown('The cutover was interrupted, and the VM is running in VMware. Cut it over again.')
}

/** Gets the volumes ready for a source that is off, and disconnects it. */
async function prepareDisks(job: Job, request: Request, access: SourceAccess | undefined) {
  await advance(job, { phase: 'preparing', vmId: null, streamed: null, stamp: (await requireOff(job)).revision })
  const surveyed = await surveyVm(job, access)
  if (surveyed.status.power !== 'off') throw new SourceChanged(surveyed.status)
  const starts = startsAfter(request, cutoverOf(job))
  job.announce(demandOf(job, surveyed, starts))
  const current = await currentCopy(job, surveyed)
  const { method, slowedBy } = await chooseMethod(job, surveyed, starts)
  const mayCopyAll = request.allowFullCopy === true || !wasRunning(cutoverOf(job))
  if (slowedBy && !mayCopyAll) throw isTemporary(slowedBy) ? slowedBy : needsFullCopy(slowedBy.message)

  if (method === 'stream') {
    await job.awaitTurn('start')
    await setSourceConnected(job, false, !request.keepSourceConnected)
    return { vm: surveyed.vm, ...(await prepareStream(job, surveyed)) }
  }
  if (slowedBy && job.wave.config.method === 'instant')
    await addNote(job, `${slowedBy.message} It is copied before it starts.`)
  const copy = current ?? (await copyStopped(job, surveyed, { mayCopyAll }))
  if (starts) await job.awaitTurn('start')
  await requireUnchanged(job, surveyed, copy)
  await setSourceConnected(job, false, !request.keepSourceConnected)
  // Our edit changes the revision, and may be what makes vCenter read the content IDs again.
  const edited = await requireOff(job)
  if (!hasSameContent(surveyed.status, edited)) throw new SourceChanged(edited)
  await job.save({ copy: { ...copy, stamp: edited.revision } })
  return { vm: surveyed.vm, copy, stamp: edited.revision, streamed: null }
}

/** From the running source to a VM that is off. Returns the copy whose volumes it has taken. */
async function createVm(job: Job, request: Request): Promise<Copy> {
  await cleanUpSource(job)
  const isResumed = job.state().cutover !== null && !request.mayShutDown
  const access = await (isResumed ? resumeDowntime(job, request) : beginDowntime(job, request))
  const { vm, copy, ...prepared } = await retry(() => prepareDisks(job, request, access), {
    everyMs: 0,
    attempts: MAX_COPIES,
    when: error => error instanceof SourceChanged && !error.isRunning,
  })
  const vmId = newId()
  await advance(job, { ...prepared, vmId })
  job.step('Creating the VM')
  const volumeIds = copy.disks.map(({ volumeId }) => volumeId)
  await job.vms.create(
    vmId,
    { ...vm, volumeIds },
    { isStreamed: prepared.streamed !== null, requestor: request.requestor },
  )
  await noteHandover(job)
  return copy
}

/** Deletes a VM that has just been created and has never run. Its volumes are a copy again. */
async function withdraw(job: Job, vmId: string, copy: Copy): Promise<void> {
  await job.save({ copy: { ...copy, stamp: null }, cutover: { ...cutoverOf(job), phase: 'preparing' } })
  await job.vms.discard(vmId, { keepVolumes: true }, job.task)
}

/** After an interruption, the source may have run and been shut down again. */
async function requireCurrent(job: Job): Promise<void> {
  const [cutover, status] = [cutoverOf(job), await requireOff(job)]
  const isCurrent = cutover.streamed
    ? mayStream(cutover, status)
    : isUndoing(job.state()) || cutover.stamp === status.revision
  if (!isCurrent) throw new SourceChanged(status)
}

/** Starts the VM if it should run, and completes its disks. */
async function bringUp(job: Job, vmId: string, starts: boolean): Promise<void> {
  const { vms } = job
  const { phase, streamed } = cutoverOf(job)
  let isUntouched = phase === 'created'
  const onStarted = async () => {
    isUntouched = false
    // The source may have been powered on at the same moment. If VMware does not tell, the watch on sources does later.
    const signal = AbortSignal.any([job.signal, AbortSignal.timeout(LAST_LOOK_MS)])
    if (starts)
      await requireOff({ ...job, signal }).catch(error =>
        error instanceof SourceError || signal.aborted ? undefined : Promise.reject(error),
      )
    job.leaveLane()
    if (streamed) job.step('Copying the disks while the VM runs')
  }
  if (isUntouched && (starts || streamed)) await advance(job, { phase: 'started' })
  if (starts) job.step('Starting the VM')
  try {
    if (streamed) await streamDisks(job, vmId, cutoverOf(job), { starts, onStarted })
    else if (starts) await vms.start(vmId, job.task).then(onStarted)
  } catch (error) {
    // The outcome of a start is only known when it was refused.
    const isRefused = isUntouched && !canRetry(error) && !job.signal.aborted && !(error instanceof SourceChanged)
    if (isRefused && !(await vms.isRunning(vmId))) await advance(job, { phase: 'created' })
    throw error
  }
}

/** The administrator has chosen the source. The VM here is kept, because its guest may have written something. */
async function giveWay(job: Job, vmId: string, { isRunning }: SourceChanged): Promise<never> {
  const { phase, streamed } = cutoverOf(job)
  await advance(job, { stamp: null })
  await job.vms.stop(vmId, { force: true }, job.task)
  if (isRunning) await setSourceConnected(job, true)
  const advice = streamed
    ? 'The VM here was stopped. Return it to VMware.'
    : 'The VM here is off. Return it to VMware, or start it and cut it over again while the source is off.'
  throw new SourceChanged({ power: isRunning ? 'on' : 'off' }, phase === 'created' && !streamed ? '' : advice)
}

export async function cutOver(job: Job, request: Request): Promise<void> {
  const { vms, mapping, wave, member } = job
  await noteHandover(job)
  const isUndo = isUndoing(job.state())
  const exists = vmHere(job, job.state()) !== undefined
  if (isUndo ? !exists : job.state().cutover?.phase === 'complete') return
  const copy = exists ? undefined : await createVm(job, request)
  const { vmId } = cutoverOf(job)
  if (vmId === null) throw new Error('the cutover has not created its VM')

  try {
    const isRunning = await vms.isRunning(vmId)
    if (!isRunning) await (exists ? requireCurrent(job) : requireOff(job))
    else if (cutoverOf(job).phase === 'created') await advance(job, { phase: 'started' })
    await bringUp(job, vmId, !isRunning && startsAfter(request, cutoverOf(job)))
  } catch (error) {
    if (canRetry(error) || job.signal.aborted) throw error
    if (copy && cutoverOf(job).phase === 'created' && !(await vms.isRunning(vmId))) await withdraw(job, vmId, copy)
    else if (error instanceof SourceChanged) await giveWay(job, vmId, error)
    throw error
  }
  // A retry of what follows must not start a VM that a user has stopped since.
  await job.save({ request: { ...request, start: false, mayShutDown: false } })
  // Only now: a rule that keeps VMs apart would refuse the start on this host.
  for (const note of await mapping.arrived(wave.config.vmwareSourceId, member.ref, vmId)) await addNote(job, note)
  await advance(job, { phase: 'complete', streamed: null, content: undefined })
  // In both cases, the source has been reconnected since.
  if (isUndo || cutoverOf(job).stamp === null) await setSourceConnected(job, false)
}
