import { retry } from '../../core/lib/retry.ts'
import { together } from '../../core/lib/together.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import { failedWith } from '../sources/source.errors.ts'
import { openFile } from './fill.ts'
import { type Job, type Planned, statusOfSource } from './job.ts'
import { withReadAhead } from './read-ahead.ts'
import { baseIdsOf, hasSameContent, hasSnapshots, mayStream } from './source.rules.ts'
import { awaitNewPassword, requireOff, SourceChanged } from './source.ts'
import { digestOfSamples, readRange } from './transfer.ts'
import { beginCopy } from './volumes.ts'
import type { CopiedDisk, Cutover } from './wave.kind.ts'

const MAX_PAUSE_MS = 10_000

/** Creates empty volumes for a source whose files have proved to be readable, and notes what these files hold. */
export async function prepareStream(job: Job, planned: Planned) {
  const digests = await together(planned.disks.map(async disk => digestOfSamples(await openFile(job, disk, 'base'))))
  const status = await requireOff(job)
  // The base files lack what has been written since a snapshot.
  if (hasSnapshots(status) && !hasSameContent(planned.status, status)) throw new SourceChanged(status)
  const copy = await beginCopy(job, planned, null)
  return { copy, streamed: copy.disks, stamp: status.baseStamp, content: { ids: baseIdsOf(status), digests } }
}

/**
 * Runs a VM from the base files of its source while they are copied. Its reads wait while the source does not respond.
 * Data is only passed on if the source is still off after it was read, so complete disks need no further proof.
 */
export async function streamDisks(
  job: Job,
  vmId: string,
  cutover: Cutover,
  options: { starts: boolean; onStarted(): Promise<void> },
): Promise<void> {
  const ended = new AbortController()
  const signal = AbortSignal.any([job.signal, ended.signal])
  const requireSame = async (subject: Job) => {
    const status = await statusOfSource(subject)
    if (!mayStream(cutover, status)) throw new SourceChanged(status)
  }

  const serve = (disk: CopiedDisk, index: number) => {
    let file: Promise<ReadOnlyDisk> | undefined
    const open = async (subject: Job) => {
      await requireSame(subject)
      const opened = await openFile(subject, disk, 'base')
      // The source may have run during an interruption, without a new content ID.
      const digest = cutover.content?.digests[index]
      if (digest && digest !== (await digestOfSamples(opened))) throw new SourceChanged(await statusOfSource(subject))
      return opened
    }
    const read = async (offset: number, length: number) => {
      // An administrator may have corrected the source meanwhile.
      const subject = { ...job, signal, source: await job.sources.connection(job.wave.config.vmwareSourceId) }
      try {
        file ??= open(subject)
        const data = await readRange(await file, offset, length)
        await requireSame(subject)
        job.received(length)
        return data
      } catch (error) {
        file = undefined
        if (error instanceof SourceChanged) ended.abort(error)
        else if (error instanceof Error && !signal.aborted) job.retrying(error.message)
        if (failedWith(error, 'login')) await awaitNewPassword(subject)
        throw error
      }
    }
    const patiently = { ...job.retries, maxEveryMs: MAX_PAUSE_MS, signal }
    return withReadAhead(disk.sizeBytes, (...range) => retry(() => read(...range), patiently))
  }

  try {
    await job.vms.stream(vmId, cutover.streamed?.map(serve) ?? [], options, { ...job.task, signal })
  } catch (error) {
    throw ended.signal.reason ?? error
  } finally {
    ended.abort()
  }
}
