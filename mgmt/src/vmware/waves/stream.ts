import { ApiError } from '../../core/api/errors.ts'
import { retry } from '../../core/lib/retry.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import { failedWith } from '../sources/source.errors.ts'
import { openFlat } from './copy.ts'
import { advance, type Job, requireUnchanged, SourceChanged } from './job.ts'
import { withReadAhead } from './read-ahead.ts'
import { readRange } from './transfer.ts'
import type { CopiedDisk } from './wave.kind.ts'

const RETRIES = { everyMs: 500, maxEveryMs: 10_000 }

interface Streamed {
  vmId: string
  disks: readonly CopiedDisk[]
  stamp: string | null
  starts: boolean
  onStarted(): Promise<void>
}

/** Runs a VM from the flat files of its source while they are copied. Its reads wait while the source does not respond. */
export async function streamDisks(job: Job, { vmId, disks, stamp, ...options }: Streamed): Promise<void> {
  const ended = new AbortController()
  const signal = AbortSignal.any([job.signal, ended.signal])
  const when = (error: unknown) => {
    // Further logins with a wrong password would lock the account.
    if (error instanceof SourceChanged || failedWith(error, 'login')) ended.abort(error)
    else if (error instanceof Error && !signal.aborted) job.retrying(error.message)
    return !signal.aborted
  }
  /** An administrator may have corrected the source meanwhile. */
  const reconnect = async () => {
    const subject = { ...job, signal, source: await job.sources.connection(job.wave.config.vmwareSourceId) }
    await requireUnchanged(subject, stamp)
    return subject
  }

  const served = disks.map(disk => {
    let flat: Promise<ReadOnlyDisk> | undefined
    const read = async (offset: number, length: number) => {
      try {
        flat ??= reconnect().then(subject => openFlat(subject, disk))
        const data = await readRange(await flat, offset, length)
        job.received(length)
        return data
      } catch (error) {
        flat = undefined
        throw error
      }
    }
    return withReadAhead(disk.sizeBytes, (...range) => retry(() => read(...range), { ...RETRIES, signal, when }))
  })

  try {
    await job.vms.stream(vmId, served, options, { ...job.task, signal })
    await retry(reconnect, { ...RETRIES, signal, when })
  } catch (error) {
    const cause: unknown = ended.signal.reason ?? error
    if (!(cause instanceof SourceChanged)) throw cause
    await job.vms.retire(vmId, { force: true }, job.task)
    // From this phase, nothing starts without a look at the source.
    await advance(job, { phase: 'created' })
    throw new ApiError('illegal_state', `${cause.message} The VM here was stopped. Return it to VMware.`, { cause })
  } finally {
    ended.abort()
  }
}
