import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import { failedWith } from '../sources/source.errors.ts'
import { addNote, type Job, type Planned, planVm, requireUnchanged, type Subject } from './job.ts'
import { readAreas, samplesMatch, usedAreas, writeExceptZeros } from './transfer.ts'
import { beginCopy, matchingCopy } from './volumes.ts'
import type { CopiedDisk, Copy } from './wave.kind.ts'
import { tracksChanges } from './wave.rules.ts'

/** How often the position in a flat file is stored. */
const CHECKPOINT_MS = 10_000

const snapshotName = ({ member }: Subject) => `LimiQuantix import ${member.id.slice(-12)}`
const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)

/** Ends our export and removes our snapshot, if the source may have one. */
export async function cleanUpSource(subject: Subject): Promise<void> {
  const { source, member, signal } = subject
  if (!subject.state().needsCleanUp) return
  try {
    await source.abortExports(member.ref, signal)
    const name = snapshotName(subject)
    if ((await source.snapshots(member.ref, signal)).some(snapshot => snapshot.name === name))
      await source.removeSnapshots(member.ref, name, signal)
  } catch (error) {
    if (!failedWith(error, 'missing')) throw error
  }
  await subject.save({ needsCleanUp: false })
}

interface Position {
  show(offset: number): void
  /** All before it has to be flushed. */
  store(offset: number): Promise<void>
}

/** Calls `fill` for each disk that is incomplete. */
async function fillDisks(job: Job, copy: Copy, fill: (disk: CopiedDisk, position: Position) => Promise<void>) {
  const sizes = copy.disks.map(({ sizeBytes }) => sizeBytes)
  let { disks } = copy
  for (const [index, disk] of copy.disks.entries()) {
    if (disk.doneBytes === disk.sizeBytes) continue
    job.step(sizes.length === 1 ? 'Copying the disk' : `Copying disk ${index + 1} of ${sizes.length}`)
    const position: Position = {
      show: offset => job.task.progress(sum(sizes.slice(0, index)) + offset, sum(sizes), 'bytes'),
      async store(doneBytes) {
        disks = disks.with(index, { ...disk, doneBytes })
        await job.save({ copy: { ...copy, disks } })
      },
    }
    position.show(disk.doneBytes)
    await fill(disk, position)
    await position.store(disk.sizeBytes)
  }
}

const otherDisks = () => new ApiError('illegal_state', 'The disks of the VM have changed in VMware. Copy it again.')

async function fillFromExport(job: Job, copy: Copy, snapshotId: string | null): Promise<void> {
  const { source, member, storage, signal } = job
  await job.save({ needsCleanUp: true })
  await using lease = await source.exportDisks(member.ref, snapshotId, signal)
  await fillDisks(job, copy, async ({ key, sizeBytes, volumeId }, position) => {
    const exported = lease.disks.find(disk => disk.key === key)
    if (exported?.sizeBytes !== sizeBytes) throw otherDisks()
    await storage.layers.write(volumeId, signal, async writer => {
      for await (const chunk of exported.read(job.pace)) {
        await writeExceptZeros(writer, chunk)
        position.show(chunk.offset + chunk.data.length)
      }
    })
  })
}

export async function openFlat({ source, member, signal }: Subject, { key, sizeBytes }: CopiedDisk) {
  const flat = await source.openFlatDisk(member.ref, key, signal)
  if (flat.sizeBytes !== sizeBytes) throw otherDisks()
  return flat
}

const fillFromFlatFiles = (job: Job, copy: Copy): Promise<void> =>
  fillDisks(job, copy, async (disk, position) => {
    const flat = await openFlat(job, disk)
    await job.storage.layers.write(disk.volumeId, job.signal, async writer => {
      let storedAt = Number.NEGATIVE_INFINITY
      for await (const chunk of readAreas(flat, usedAreas(flat, disk.doneBytes))) {
        const end = chunk.offset + chunk.data.length
        await job.pace(chunk.data.length)
        await writeExceptZeros(writer, chunk)
        position.show(end)
        if (performance.now() - storedAt < CHECKPOINT_MS) continue
        await writer.flush()
        await position.store(end)
        storedAt = performance.now()
        job.requireWindow()
      }
    })
  })

async function complete(job: Job, copy: Copy): Promise<Copy> {
  const disks = copy.disks.map(disk => ({ ...disk, doneBytes: disk.sizeBytes }))
  const completed = { ...copy, disks, completedAt: new Date().toISOString() }
  await job.save({ copy: completed })
  return completed
}

/** Applies what has changed since the snapshot of a warm copy. Returns why that is not possible. */
async function applyChanges(job: Job, copy: Copy): Promise<string | undefined> {
  const { source, member, signal } = job
  // The change IDs stay: what has changed since then includes all that an interrupted attempt has written.
  await job.save({ copy: { ...copy, stamp: null, completedAt: null } })
  try {
    for (const [index, disk] of copy.disks.entries()) {
      const areas = await source.changedAreas(member.ref, disk.key, disk.changeId ?? '', signal)
      const flat = await openFlat(job, disk)
      const totalBytes = sum(areas.map(({ length }) => length))
      job.step(`Copying ${formatSize(totalBytes)} of changes to disk ${index + 1}`)
      let [doneBytes, isEqual] = [0, false]
      await job.storage.layers.write(disk.volumeId, signal, async writer => {
        for await (const { offset, data } of readAreas(flat, areas)) {
          await job.pace(data.length)
          await writer.write(offset, data)
          doneBytes += data.length
          job.task.progress(doneBytes, totalBytes, 'bytes')
        }
        await writer.flush()
        isEqual = await samplesMatch(flat, writer)
      })
      if (!isEqual) return `Disk ${index + 1} has changes that VMware did not report.`
    }
    return undefined
  } catch (error) {
    if (failedWith(error, 'unsupported', 'privilege')) return error.message
    throw error
  }
}

/** The copy, if it was begun from the source as it is now. */
export async function copyOfStamp(job: Job, planned: Planned, stamp: string | null): Promise<Copy | undefined> {
  const copy = await matchingCopy(job, planned)
  return stamp !== null && copy?.stamp === stamp ? copy : undefined
}

/** Makes the copy equal to a source that is off and has this stamp, in the shortest way. */
export async function copyStopped(job: Job, planned: Planned, stamp: string | null): Promise<Copy> {
  const { method, window } = job.wave.config
  const begun = await copyOfStamp(job, planned, stamp)
  if (begun?.completedAt) {
    job.task.log('The copy is up to date')
    return await complete(job, begun)
  }
  const warm = await matchingCopy(job, planned)
  if (method === 'warm' && warm && tracksChanges(warm)) {
    const obstacle = await applyChanges(job, warm)
    await requireUnchanged(job, stamp)
    if (obstacle === undefined) return await complete(job, { ...warm, stamp })
    await addNote(job, `${obstacle} Everything is copied again.`)
  }

  const copy = begun ?? (await beginCopy(job, planned, stamp))
  const [fromExport, fromFiles] = [() => fillFromExport(job, copy, null), () => fillFromFlatFiles(job, copy)]
  // An export leaves out empty blocks, but only the reading of a flat file can be continued.
  const mayPause = window !== null && job.state().cutover === null
  const [first, second] = planned.isFlat && (begun || mayPause) ? [fromFiles, fromExport] : [fromExport, fromFiles]
  await first().catch(async error => {
    if (!planned.isFlat || !failedWith(error, 'licence', 'privilege', 'unsupported')) throw error
    job.task.log(`${error.message} The disks are read in another way.`)
    await second()
  })
  await cleanUpSource(job)
  await requireUnchanged(job, stamp)
  return await complete(job, copy)
}

/** Copies a snapshot of a VM that keeps running. */
async function copyRunning(job: Job, planned: Planned): Promise<void> {
  const { source, member, signal } = job
  const independent = planned.facts.disks.find(({ mode }) => mode.includes('independent'))
  if (independent !== undefined)
    throw new ApiError(
      'illegal_state',
      `Snapshots leave out ${independent.label}, which is independent. Shut the VM down to copy it.`,
    )
  const isWarm = job.wave.config.method === 'warm' && planned.isFlat
  job.step('Taking a snapshot in VMware')
  if (isWarm && !planned.facts.tracksChanges) await source.reconfigure(member.ref, { changeTracking: true }, signal)
  await job.save({ needsCleanUp: true })
  // VMware would finish the snapshot after a cancellation, when we have already looked for it.
  const snapshot = await source.createSnapshot(member.ref, snapshotName(job), job.core.workers.signal)
  const changeIds = isWarm ? await source.changeIds(member.ref, snapshot.id, signal) : undefined
  const empty = await beginCopy(job, planned, null)
  await fillFromExport(job, empty, snapshot.id)
  const disks = empty.disks.map(disk => ({ ...disk, changeId: changeIds?.get(disk.key) ?? null }))
  const copy = await complete(job, { ...empty, disks })
  if (job.wave.config.method === 'warm' && !tracksChanges(copy)) {
    const reason = isWarm ? 'VMware does not track its changes' : 'It has snapshots, or is not on VMFS or NFS'
    await addNote(job, `${reason}, so the cutover copies everything again.`)
  }
}

/** Copies a VM ahead of its cutover, and leaves its power as it is. */
export async function copyAhead(job: Job, requestedAt: string): Promise<void> {
  // An earlier attempt may only have failed to remove its snapshot.
  if ((job.state().copy?.completedAt ?? '') > requestedAt) return
  job.requireWindow()
  const { power, stamp } = await job.source.status(job.member.ref, job.signal)
  const planned = await planVm(job)
  await job.save({ hasReturned: false })
  if (power === 'off') return void (await copyStopped(job, planned, stamp))
  await copyRunning(job, planned)
  job.step('Removing the snapshot in VMware')
  await cleanUpSource(job)
}
