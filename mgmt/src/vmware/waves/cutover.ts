import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { formatSize } from '../../core/lib/size.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import { failedWith } from '../sources/source.errors.ts'
import { copyOfStamp, copyStopped, openFlat } from './copy.ts'
import { addNote, advance, type Job, type Planned, planVm, requireUnchanged, SourceChanged } from './job.ts'
import { streamDisks } from './stream.ts'
import { readRange } from './transfer.ts'
import { beginCopy, discardCopy, noteHandover } from './volumes.ts'
import type { Copy, Request } from './wave.kind.ts'
import { hasSameDisks, withMovedNote, withoutMovedNote } from './wave.rules.ts'

/** The cutover and the way back. At no step do the source and the new VM both run (adr/0144). */

const POLLS = { everyMs: 250, maxEveryMs: 2_000 }
const SECTOR_BYTES = 512

async function shutDownSource(job: Job, { force, shutdownSeconds = 0 }: Request): Promise<void> {
  const { source, member, signal } = job
  const isOff = async () => (await source.status(member.ref, signal)).power === 'off'
  if (await isOff()) return
  job.step('Shutting down in VMware')
  let forMs = shutdownSeconds * 1000
  await source.shutDown(member.ref, signal).catch(error => {
    if (!failedWith(error, 'no-tools', 'licence')) throw error
    if (force && error.reason === 'no-tools') forMs = 0
    else job.step(`Waiting for you to shut the guest down. ${error.message}`)
  })
  if (await pollUntil(isOff, { ...POLLS, forMs, signal })) return
  if (!force) {
    const advice = 'Shut it down yourself, or allow the cutover to power it off.'
    throw new ApiError('illegal_state', `The guest did not shut down within ${shutdownSeconds} seconds. ${advice}`)
  }
  job.step('Powering off in VMware')
  await source.powerOff(member.ref, signal)
}

/** Sets the notes of the source, and whether the adapters that were connected before the cutover connect. */
async function configureSource(job: Job, facts: InventoryVm, notes: string, startConnected: boolean): Promise<void> {
  const keys = job.state().cutover?.connectedKeys ?? []
  const adapters = facts.nics
    .filter(({ key, startsConnected }) => keys.includes(key) && startsConnected !== startConnected)
    .map(({ key }) => ({ key, startConnected }))
  if (facts.isTemplate || (adapters.length === 0 && notes === facts.notes)) return
  await job.source.reconfigure(facts.ref, { notes, adapters }, job.signal)
}

async function stampWhileOff({ source, member, signal }: Job): Promise<string | null> {
  const { power, stamp } = await source.status(member.ref, signal)
  if (power !== 'off') throw new SourceChanged()
  return stamp
}

const startsAtOnce = (job: Job, { isFlat, vm }: Planned, { start }: Request) =>
  job.wave.config.method === 'instant' && isFlat && start === true && !vm.template

/** VMware counts the zeros of a thick disk, so only a copy shows for certain whether it fits. */
async function requireSpace({ storage }: Job, { facts, disks }: Planned): Promise<void> {
  for (const [poolId, inPool] of Map.groupBy(disks, disk => disk.poolId)) {
    const used = facts.disks.filter(({ key }) => inPool.some(disk => disk.key === key))
    const neededBytes = used.reduce((sum, { usedBytes }) => sum + (usedBytes ?? 0), 0)
    const spareBytes = await storage.spareBytesIn(poolId)
    if (neededBytes <= spareBytes) continue
    const sizes = `Its disks use ${formatSize(neededBytes)} in VMware, and their pool has ${formatSize(spareBytes)} left.`
    throw new ApiError('no_space', `${sizes} Free up space, or copy the VM first to see whether it fits.`)
  }
}

/** Throws what can be known while the source still runs. */
async function checkCutover(job: Job, planned: Planned, request: Request): Promise<void> {
  const { copy, cutover } = job.state()
  if (cutover === null && copy?.completedAt && !hasSameDisks(copy, planned.disks))
    throw new ApiError('illegal_state', 'Its disks or their pools have changed since it was copied. Copy it again.')
  if (cutover === null && !copy?.completedAt) await requireSpace(job, planned)
  if (!startsAtOnce(job, planned, request)) return
  try {
    // Only pools that store files have thick volumes.
    for (const { poolId } of planned.disks) job.storage.requirePool(poolId, 'thick')
  } catch (cause) {
    const message = 'Starting at once needs local storage, a Disk pool or an NFS pool. Choose another pool or method.'
    throw new ApiError('illegal_state', message, { cause })
  }
}

/** Empty volumes, for a source whose files have proved to be readable. */
async function beginStream(job: Job, planned: Planned): Promise<Copy> {
  const copy = await beginCopy(job, planned, null)
  for (const disk of copy.disks) await readRange(await openFlat(job, disk), 0, SECTOR_BYTES)
  return copy
}

/** From the running source to a VM that is off. */
async function createVm(job: Job, request: Request): Promise<void> {
  job.step('Checking the VM')
  const before = await planVm(job)
  await checkCutover(job, before, request)
  const { nics, isTemplate } = before.facts
  const recorded = job.state().cutover ?? {
    isTemplate,
    addresses: nics.flatMap(({ addresses }) => addresses),
    connectedKeys: nics.flatMap(({ key, startsConnected }) => (startsConnected ? key : [])),
  }
  await job.save({
    cutover: { ...recorded, phase: 'preparing', vmId: null, stamp: null, streamed: null },
    hasReturned: false,
  })
  await shutDownSource(job, request)

  const stamp = await stampWhileOff(job)
  const planned = await planVm(job)
  const isStreamed = startsAtOnce(job, planned, request) && !(await copyOfStamp(job, planned, stamp))?.completedAt
  const copy = await (isStreamed ? beginStream(job, planned) : copyStopped(job, planned, stamp))
  await job.awaitTurn()

  job.step('Disconnecting the VM in VMware')
  await requireUnchanged(job, stamp)
  await configureSource(job, planned.facts, withMovedNote(planned.facts.notes), false).catch(error => {
    if (!failedWith(error, 'licence', 'privilege')) throw error
    return addNote(job, `Its network adapters in VMware are still connected, so keep it off there. ${error.message}`)
  })
  // That may have changed the stamp.
  const [vmId, finalStamp] = [newId(), await stampWhileOff(job)]
  if (!isStreamed) await job.save({ copy: { ...copy, stamp: finalStamp } })
  await advance(job, { vmId, stamp: finalStamp, streamed: isStreamed ? copy.disks : null })

  job.step('Creating the VM')
  const volumeIds = copy.disks.map(({ volumeId }) => volumeId)
  await job.vms.create(vmId, { ...planned.vm, volumeIds }, { isStreamed, requestor: request.requestor })
  await noteHandover(job)
}

export async function cutOver(job: Job, request: Request): Promise<void> {
  const { vms, mapping, wave, member } = job
  await noteHandover(job)
  const earlier = job.state().cutover
  if (earlier?.phase === 'complete') return
  if (!earlier?.vmId || !vms.exists(earlier.vmId)) await createVm(job, request)
  else if (earlier.phase === 'created') await requireUnchanged(job, earlier.stamp)

  const { cutover } = job.state()
  if (!cutover?.vmId) throw new Error('the cutover has not created its VM')
  const { vmId, streamed, stamp } = cutover
  const starts = request.start === true && !cutover.isTemplate
  if (starts) job.step('Starting the VM')
  if (streamed !== null) {
    const onStarted = async () => {
      await advance(job, { phase: 'started' })
      job.leaveLane()
      job.step('Copying the disks while the VM runs')
    }
    await streamDisks(job, { vmId, disks: streamed, stamp, starts, onStarted })
  } else if (starts) await vms.start(vmId, job.task)
  // Only now: a rule that keeps VMs apart would refuse the start on this host.
  for (const note of await mapping.arrived(wave.config.vmwareSourceId, member.ref, vmId)) await addNote(job, note)
  await advance(job, { phase: 'complete', streamed: null })
}

export async function returnToSource(job: Job, { force = false, start }: Request): Promise<void> {
  const { vms, source, member, signal } = job
  await noteHandover(job)
  const { cutover } = job.state()
  if (cutover === null) return
  // Nothing stops here unless the source still exists.
  const facts = await source.vm(member.ref, signal)
  const { vmId, streamed } = cutover
  if (vmId !== null && vms.exists(vmId)) {
    job.step(force ? 'Stopping the VM here' : 'Shutting down the VM here')
    // Without the rest of its disks, it could never run again.
    if (streamed !== null) await vms.discard(vmId, job.task)
    else {
      await vms.retire(vmId, { force }, job.task)
      await addNote(
        job,
        'What the guest wrote after the cutover stays in the VM here. Delete that before another cutover.',
      )
    }
  }
  if (streamed !== null) await discardCopy(job)
  job.step('Reconnecting the VM in VMware')
  await configureSource(job, facts, withoutMovedNote(facts.notes), true)
  if (start && !facts.isTemplate) {
    job.step('Powering on in VMware')
    await source.powerOn(member.ref, signal).catch(error => {
      if (!failedWith(error, 'licence')) throw error
      return addNote(job, `Power it on in VMware yourself. ${error.message}`)
    })
  }
  const { copy } = job.state()
  await job.save({ cutover: null, hasReturned: true, copy: copy && { ...copy, stamp: null } })
}
