import { ApiError } from '../../core/api/errors.ts'
import { createLanes } from '../../core/lib/lanes.ts'
import { formatSize } from '../../core/lib/size.ts'
import { together } from '../../core/lib/together.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import { counted, sum } from '../assessment/figures.rules.ts'
import type { DiskChunk } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'
import { canRetry, type Job, type Observed, type Planned } from './job.ts'
import { requireOff } from './source.ts'
import { readAreas, samplesMatch, usedAreas, writeExceptZeros } from './transfer.ts'
import { beginCopy, copyOfStamp } from './volumes.ts'
import type { CopiedDisk, Copy } from './wave.kind.ts'
import type { WantedDisk } from './wave.rules.ts'

/** The ways to fill the volumes of a copy. An earlier copy is only replaced when data has arrived. */

/** How often the position in a flat file is stored. */
const CHECKPOINT_MS = 10_000
/** As many as an ESXi host is asked for. */
const DISKS_AT_ONCE = 4

const otherDisks = () => new ApiError('illegal_state', 'The disks of the VM have changed in VMware. Copy it again.')

export async function openFile(
  { source, member, signal }: Observed,
  { key, sizeBytes }: WantedDisk,
  which: 'current' | 'base' = 'current',
): Promise<ReadOnlyDisk> {
  const file = await source[which === 'base' ? 'openBaseDisk' : 'openFlatDisk'](member.ref, key, signal)
  if (file.sizeBytes !== sizeBytes) throw otherDisks()
  return file
}

/** Works on several disks at once. After a failure that can be retried, the other disks are still finished. */
async function sideBySide<Disk extends { doneBytes: number; sizeBytes: number }>(
  job: Job,
  disks: readonly Disk[],
  work: (disk: Disk, reached: (doneBytes: number) => void) => Promise<void>,
): Promise<void> {
  const [lanes, failed] = [createLanes(DISKS_AT_ONCE), new AbortController()]
  const [done, totalBytes] = [disks.map(disk => disk.doneBytes), sum(disks, disk => disk.sizeBytes)]
  const run = async (disk: Disk, index: number) => {
    const reached = (doneBytes: number) => {
      failed.signal.throwIfAborted()
      done[index] = doneBytes
      job.task.progress(
        sum(done, each => each),
        totalBytes,
        'bytes',
      )
    }
    using _lane = await lanes.take(job.signal)
    reached(disk.doneBytes)
    await work(disk, reached).catch(error => {
      if (!canRetry(error)) failed.abort(error)
      throw error
    })
    reached(disk.sizeBytes)
  }
  await together(disks.map(run)).finally(() => failed.signal.throwIfAborted())
}

interface Position {
  show(offset: number): void
  /** All before it has to be flushed. */
  store(offset: number): Promise<void>
}

/** Calls `fill` for each disk that is incomplete. */
async function fillDisks(
  job: Job,
  copy: Copy,
  fill: (disk: CopiedDisk, position: Position) => Promise<void>,
): Promise<Copy> {
  let { disks } = copy
  job.step(`Copying ${counted(disks.filter(disk => disk.doneBytes < disk.sizeBytes).length, 'disk')}`)
  await sideBySide(job, copy.disks, async (disk, show) => {
    if (disk.doneBytes === disk.sizeBytes) return
    const store = async (doneBytes: number) => {
      disks = disks.map(each => (each.key === disk.key ? { ...disk, doneBytes } : each))
      await job.save({ copy: { ...copy, disks } })
    }
    await fill(disk, { show, store })
    await store(disk.sizeBytes)
  })
  return { ...copy, disks }
}

/** Resolves when the first chunk has arrived, with all of them. */
async function arrived(chunks: AsyncIterable<DiskChunk>): Promise<AsyncIterable<DiskChunk> & AsyncDisposable> {
  const iterator = chunks[Symbol.asyncIterator]()
  const first = await iterator.next()
  return {
    async *[Symbol.asyncIterator]() {
      for (let next = first; !next.done; next = await iterator.next()) yield next.value
    },
    [Symbol.asyncDispose]: async () => void (await iterator.return?.()),
  }
}

/** Continues the copy with this stamp, or begins it. */
export async function fillFromExport(
  job: Job,
  planned: Planned,
  stamp: string,
  snapshotId: string | null,
): Promise<Copy> {
  const { source, member, storage, signal } = job
  await job.save({ needsCleanUp: true })
  await using lease = await source.exportDisks(member.ref, snapshotId, signal, {
    isUrgent: job.state().cutover !== null,
  })
  const read = ({ key, sizeBytes }: WantedDisk) => {
    const exported = lease.disks.find(disk => disk.key === key)
    if (exported?.sizeBytes !== sizeBytes) throw otherDisks()
    return exported.read(job.pace)
  }
  const begun = await copyOfStamp(job, planned, stamp)
  const [first] = begun ? [] : planned.disks
  await using ofFirst = first && (await arrived(read(first)))
  return await fillDisks(job, begun ?? (await beginCopy(job, planned, stamp)), (disk, position) =>
    storage.layers.write(disk.volumeId, signal, async writer => {
      await using chunks = (disk.key === first?.key && ofFirst) || (await arrived(read(disk)))
      for await (const chunk of chunks) {
        await writeExceptZeros(writer, chunk)
        position.show(chunk.offset + chunk.data.length)
      }
    }),
  )
}

/** The same from the files of a source that is off. They include the empty blocks, but can be continued anywhere. */
export async function fillFromFiles(job: Job, planned: Planned, stamp: string): Promise<Copy> {
  for (const disk of planned.disks.slice(0, 1)) await openFile(job, disk)
  const copy = (await copyOfStamp(job, planned, stamp)) ?? (await beginCopy(job, planned, stamp))
  return await fillDisks(job, copy, async (disk, position) => {
    const file = await openFile(job, disk)
    await job.storage.layers.write(disk.volumeId, job.signal, async writer => {
      let storedAt = Number.NEGATIVE_INFINITY
      for await (const chunk of readAreas(file, usedAreas(file, disk.doneBytes))) {
        const end = chunk.offset + chunk.data.length
        await job.pace(chunk.data.length)
        await writeExceptZeros(writer, chunk)
        position.show(end)
        if (performance.now() - storedAt < CHECKPOINT_MS) continue
        await writer.flush()
        await requireOff(job)
        await position.store(end)
        storedAt = performance.now()
        job.requireWindow()
      }
    })
  })
}

/** Applies to a warm copy what has changed up to a snapshot, or in a source that is off. */
export async function fillWithChanges(job: Job, copy: Copy, snapshotId?: string): Promise<void> {
  const { source, member, signal } = job
  const changes = await together(
    copy.disks.map(async (disk, index) => {
      const file = await openFile(job, disk, snapshotId === undefined ? 'current' : 'base')
      const areas = await source.changedAreas(member.ref, disk.key, disk.changeId ?? '', signal, snapshotId)
      return { index, file, areas, volumeId: disk.volumeId, doneBytes: 0, sizeBytes: sum(areas, area => area.length) }
    }),
  )
  // The change IDs stay: what has changed since then includes all that an interrupted attempt has written.
  await job.save({ copy: { ...copy, stamp: null, completedAt: null } })
  job.step(`Copying ${formatSize(sum(changes, each => each.sizeBytes))} of changes`)
  await sideBySide(job, changes, ({ index, file, areas, volumeId }, reached) =>
    job.storage.layers.write(volumeId, signal, async writer => {
      let doneBytes = 0
      for await (const { offset, data } of readAreas(file, areas)) {
        await job.pace(data.length)
        await writer.write(offset, data)
        doneBytes += data.length
        reached(doneBytes)
      }
      await writer.flush()
      if (!(await samplesMatch(file, writer)))
        throw new SourceError('unsupported', `Disk ${index + 1} has changes that VMware did not report.`)
    }),
  )
}

/** Whether samples of a complete copy equal the files of its source. */
export async function matchesFiles(job: Job, copy: Copy): Promise<boolean> {
  let isEqual = true
  for (const disk of copy.disks) {
    const file = await openFile(job, disk, 'base')
    await job.storage.layers.write(disk.volumeId, job.signal, async volume => {
      isEqual &&= await samplesMatch(file, volume)
    })
  }
  return isEqual
}
