import { ApiError } from '../../core/api/errors.ts'
import { allSteps } from '../../core/lib/together.ts'
import { failedWith } from '../sources/source.errors.ts'
import { checkReturn, refuseObstacles } from './check.ts'
import { cleanUpSource } from './copy.ts'
import { addNote, amendRequest, type Job, statusOfSource, vmHere } from './job.ts'
import { isUndoing, startsAfter } from './request.rules.ts'
import { awaitOff, outdateCopy, setSourceConnected } from './source.ts'
import { discardCopy, noteHandover } from './volumes.ts'
import type { Request } from './wave.kind.ts'

/** The way back: on request, or to undo a failed cutover. */

/** The VM runs here although the request has used its shutdown, or never had one. Retrying does not help. */
export class StartedHere extends ApiError {
  constructor() {
    super('illegal_state', 'The VM was started here meanwhile, so it stays off in VMware.')
  }
}

async function powerOnSource(job: Job, vmId: string | undefined): Promise<void> {
  if ((await statusOfSource(job)).power !== 'on') {
    if (vmId && (await job.vms.isRunning(vmId))) throw new StartedHere()
    job.step('Powering on in VMware')
    await job.source.powerOn(job.member.ref, job.signal).catch(error => {
      if (!failedWith(error, 'licence')) throw error
      return addNote(job, `Power it on in VMware yourself. ${error.message}`)
    })
  }
  await amendRequest(job, { start: false, shutdownSeconds: 0 })
}

/** Whatever can be refused in VMware, except the power-on itself, comes before the VM stops here. */
async function leave(job: Job, request: Request, vmId: string | undefined): Promise<void> {
  const { force = false, mayShutDown } = request
  const isRunning = vmId !== undefined && (await job.vms.isRunning(vmId))
  if (mayShutDown === false) {
    if (!isRunning) return
    if ((await statusOfSource(job)).power === 'off') throw new StartedHere()
  }
  job.step('Checking the VM')
  refuseObstacles(await checkReturn(job, request))
  await amendRequest(job, { wasRunning: request.wasRunning ?? isRunning })
  await setSourceConnected(job, true)
  if (vmId) {
    job.step(force ? 'Stopping the VM here' : 'Shutting down the VM here')
    await job.vms.stop(vmId, { force }, job.task)
  }
  await amendRequest(job, { mayShutDown: false })
}

export async function returnToSource(job: Job, request: Request): Promise<void> {
  const { vms } = job
  await noteHandover(job)
  const { cutover } = job.state()
  if (cutover === null) return
  const [vmId, isUndo] = [vmHere(job, job.state()), isUndoing(job.state())]
  const powerOn = () => startsAfter(request, cutover) && powerOnSource(job, vmId)
  await outdateCopy(job)
  if (request.shutdownSeconds) {
    job.step('Waiting for the guest, which may be shutting down in VMware')
    await awaitOff(job, request.shutdownSeconds)
  }

  if (isUndo) {
    if (vmId && (await vms.isRunning(vmId))) throw new StartedHere()
    await allSteps(
      () => cleanUpSource(job),
      () => setSourceConnected(job, true),
      powerOn,
    )
  } else {
    await cleanUpSource(job)
    await leave(job, request, vmId)
    await powerOn()
  }

  // Without the rest of its disks, it could never run again.
  if (vmId && cutover.streamed) await vms.discard(vmId, { keepVolumes: false }, job.task)
  else if (vmId) {
    await vms.disconnect(vmId, job.task)
    await addNote(
      job,
      'What the guest wrote after the cutover stays in the VM here. Delete that before another cutover.',
    )
  }
  if (cutover.streamed) await discardCopy(job)
  if (isUndo) await addNote(job, 'The cutover was undone, and the VM is back in VMware.')
  await job.save({ cutover: null, hasReturned: !isUndo })
}
