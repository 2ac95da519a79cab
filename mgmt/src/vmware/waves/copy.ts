import { ApiError } from '../../core/api/errors.ts'
import { failedWith, isTemporary } from '../sources/source.errors.ts'
import { needsFullCopy } from './check.rules.ts'
import { fillFromExport, fillFromFiles, fillWithChanges, matchesFiles } from './fill.ts'
import { addNote, type Job, type Subject, type Surveyed, statusOfSource, surveyVm } from './job.ts'
import { hasSameContent, hasTellingIds } from './source.rules.ts'
import { outdateCopy, requireOff, SourceChanged } from './source.ts'
import { copyOfStamp, matchingCopy } from './volumes.ts'
import type { Copy } from './wave.kind.ts'
import { tracksChanges } from './wave.rules.ts'

/** After this many broken exports, flat files are read instead, because they can be continued within a disk. */
const MAX_BROKEN_EXPORTS = 3

const snapshotName = ({ member }: Subject) => `LimiQuantix import ${member.id.slice(-12)}`
const ownSnapshot = async (subject: Subject) =>
  (await subject.source.snapshots(subject.member.ref, subject.signal)).find(
    ({ name }) => name === snapshotName(subject),
  )

/** Ends our export and removes our snapshot, if the source may have one. */
export async function cleanUpSource(subject: Subject): Promise<void> {
  const { source, member, signal } = subject
  if (!subject.state().needsCleanUp) return
  try {
    await statusOfSource(subject)
    await source.abortExports(member.ref, signal)
    if (await ownSnapshot(subject)) await source.removeSnapshots(member.ref, snapshotName(subject), signal)
  } catch (error) {
    if (!failedWith(error, 'missing')) throw error
  }
  await subject.save({ needsCleanUp: false })
}

async function complete(job: Job, copy: Copy): Promise<Copy> {
  const completed = { ...copy, completedAt: new Date().toISOString() }
  await job.save({ copy: completed })
  return completed
}

/** The copy, if changes can be applied to it. */
async function warmCopy(job: Job, surveyed: Surveyed): Promise<Copy | undefined> {
  const copy = await matchingCopy(job, surveyed)
  return job.wave.config.method === 'warm' && copy && tracksChanges(copy) ? copy : undefined
}

/** Returns why the changes of a source that is off cannot be applied. */
async function applyLastChanges(job: Job, { notFlat, cannot }: Surveyed, warm: Copy): Promise<string | undefined> {
  const known = notFlat ?? cannot.readChanges
  if (isTemporary(known)) throw known
  if (known) return known.message
  try {
    await fillWithChanges(job, warm)
    return undefined
  } catch (error) {
    if (!failedWith(error, 'unsupported', 'privilege')) throw error
    await requireOff(job)
    // Otherwise the next check would promise the changes again, and shut the VM down for nothing.
    const disks = warm.disks.map(disk => ({ ...disk, changeId: null }))
    await job.save({ copy: { ...(job.state().copy ?? warm), disks } })
    return error.message
  }
}

async function readEverything(job: Job, surveyed: Surveyed): Promise<Copy> {
  const { status, notFlat, cannot } = surveyed
  const fromExport = () => fillFromExport(job, surveyed, status.revision, null)
  const fromFiles = () => fillFromFiles(job, surveyed, status.revision)
  if (notFlat) return await fromExport()
  const begun = await copyOfStamp(job, surveyed, status.revision)
  const isWithinDisk = begun?.disks.some(({ doneBytes, sizeBytes }) => doneBytes > 0 && doneBytes < sizeBytes)
  const mayPause = job.wave.config.window !== null && job.state().cutover === null
  const prefersFiles = cannot.export || mayPause || isWithinDisk || job.failures >= MAX_BROKEN_EXPORTS
  const [first, second] = prefersFiles ? [fromFiles, fromExport] : [fromExport, fromFiles]
  return await first().catch(error => {
    if (!failedWith(error, 'licence', 'privilege', 'unsupported')) throw error
    job.task.log(`${error.message} The disks are read in another way.`)
    return second()
  })
}

/** The complete copy of a source that is off, if every sign says that it is up to date. In doubt, it is not. */
export async function currentCopy(job: Job, surveyed: Surveyed): Promise<Copy | undefined> {
  const { status, notFlat } = surveyed
  const copy = await copyOfStamp(job, surveyed, status.revision)
  const isTelling = hasTellingIds(status)
  // A cutover continues an incomplete copy on the same terms, unless it has only just been interrupted.
  if (!copy?.completedAt && (isTelling || job.failures > 0 || job.state().cutover === null)) return undefined
  if (copy?.completedAt && isTelling && (notFlat || (await matchesFiles(job, copy)))) {
    job.task.log('The copy is up to date')
    return copy
  }
  await outdateCopy(job)
  return undefined
}

async function update(job: Job, surveyed: Surveyed, mayCopyAll: boolean): Promise<Copy> {
  const warm = await warmCopy(job, surveyed)
  if (warm) {
    const obstacle = await applyLastChanges(job, surveyed, warm)
    if (obstacle === undefined) return warm
    if (!mayCopyAll) throw needsFullCopy(obstacle)
    await addNote(job, `${obstacle} Everything is copied again.`)
  }
  return await readEverything(job, surveyed)
}

/** Throws unless the source is still off, with the content that it had when it was surveyed. Returns its revision. */
export async function requireUnchanged(job: Job, { status, notFlat }: Surveyed, copy: Copy): Promise<string> {
  const now = await requireOff(job)
  if (now.revision === status.revision) return now.revision
  if (hasSameContent(status, now) && (notFlat || (await matchesFiles(job, copy)))) return now.revision
  await outdateCopy(job)
  throw new SourceChanged(now)
}

/** Makes the copy equal to a source that is off, in the shortest way. Call `currentCopy` first. */
export async function copyStopped(job: Job, surveyed: Surveyed, { mayCopyAll = true } = {}): Promise<Copy> {
  const copy = await update(job, surveyed, mayCopyAll).catch(async error => {
    // Another disk may have stored its position, with the stamp, after the change was noticed.
    if (error instanceof SourceChanged) await outdateCopy(job)
    throw error
  })
  await cleanUpSource(job)
  return await complete(job, { ...copy, stamp: await requireUnchanged(job, surveyed, copy) })
}

/** Retries share one snapshot, because taking and removing one stuns the guest. */
async function takeSnapshot(job: Job, { facts, cannot, notFlat }: Surveyed): Promise<string> {
  const { source, member, signal } = job
  const independent = facts.disks.find(({ mode }) => mode.includes('independent'))
  if (independent !== undefined)
    throw new ApiError(
      'illegal_state',
      `Snapshots leave out ${independent.label}, which is independent. Shut the VM down to copy it.`,
    )
  const kept = job.state().needsCleanUp && (await ownSnapshot(job))
  if (!kept) await outdateCopy(job)
  const obstacle =
    cannot.snapshot ??
    cannot.export ??
    (isTemporary(cannot.readFiles) && job.wave.config.method === 'warm' && cannot.readFiles)
  if (obstacle) throw obstacle
  if (kept) {
    await source.abortExports(member.ref, signal)
    return kept.id
  }
  job.step('Taking a snapshot in VMware')
  if (job.wave.config.method === 'warm' && !notFlat && !facts.tracksChanges)
    await source.reconfigure(member.ref, { changeTracking: true }, signal)
  await job.save({ needsCleanUp: true })
  // VMware would finish the snapshot after a cancellation, when we have already looked for it.
  return (await source.createSnapshot(member.ref, snapshotName(job), job.core.workers.signal)).id
}

/** Brings a warm copy to the state of the snapshot, if the host serves the base files of a running VM. */
async function catchUp(job: Job, surveyed: Surveyed, snapshotId: string): Promise<Copy | undefined> {
  const warm = await warmCopy(job, surveyed)
  try {
    if (warm) await fillWithChanges(job, warm, snapshotId)
    return warm
  } catch (error) {
    if (!failedWith(error, 'unsupported', 'privilege', 'busy')) throw error
    await addNote(job, `${error.message} Everything is copied again.`)
    return undefined
  }
}

/** Copies a snapshot of a VM that keeps running. */
async function copyRunning(job: Job, surveyed: Surveyed): Promise<void> {
  const { source, member, signal } = job
  const snapshotId = await takeSnapshot(job, surveyed)
  const isWarm = job.wave.config.method === 'warm'
  // Only then do the base files hold the state of our snapshot.
  const isOnlySnapshot = (await statusOfSource(job)).contentIds.every(files => files.length === 2)
  const notFlat = isOnlySnapshot ? surveyed.cannot.readFiles?.message : 'It has snapshots, or is a linked clone.'
  const changeIds = isWarm && !notFlat ? await source.changeIds(member.ref, snapshotId, signal) : undefined
  const filled =
    (changeIds && (await catchUp(job, surveyed, snapshotId))) ??
    (await fillFromExport(job, surveyed, snapshotId, snapshotId))
  const disks = filled.disks.map(disk => ({ ...disk, changeId: changeIds?.get(disk.key) ?? null }))
  const copy = await complete(job, { ...filled, disks, stamp: null })
  if (isWarm && !tracksChanges(copy))
    await addNote(job, `${notFlat ?? 'VMware does not track its changes.'} The cutover copies everything again.`)
  job.step('Removing the snapshot in VMware')
  await cleanUpSource(job)
}

/** Copies a VM ahead of its cutover, and leaves its power as it is. */
export async function copyAhead(job: Job, requestedAt: string): Promise<void> {
  // An earlier attempt may only have failed to remove its snapshot.
  if ((job.state().copy?.completedAt ?? '') > requestedAt) return await cleanUpSource(job)
  job.requireWindow()
  if ((await statusOfSource(job)).power === 'off') await cleanUpSource(job)
  const surveyed = await surveyVm(job)
  await job.save({ hasReturned: false })
  if (surveyed.status.power !== 'off') return await copyRunning(job, surveyed)
  const current = await currentCopy(job, surveyed)
  await (current ? complete(job, current) : copyStopped(job, surveyed))
}
