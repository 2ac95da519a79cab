import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { endJob, jobOf } from '../../system/libvirt/virsh-disks.ts'
import type { OpenDisk } from '../domain-xml/targets.ts'
import { powerOf } from './messages.ts'

/** Interval at which a job is checked. */
export const POLL_MS = 300
/** A job may disappear a moment before the definition shows its result. */
const MAX_IDLE_POLLS = 10

/** A QEMU job that copies the disk of a guest, or merges its files, while the guest uses it. */
export interface BlockJob {
  /** The disk as it is now. */
  find(): Promise<OpenDisk>
  isDone(disk: OpenDisk): boolean
  /** Aborts the job of a cancelled task. */
  abort(disk: OpenDisk): Promise<void>
  /** Why it may have ended without a result, and what to do. */
  failure: string
  /** The job has caught up, and the guest is about to be paused. */
  onReady?: (() => Promise<void>) | undefined
  /** Records that the guest uses the result. */
  onMoved(): Promise<void>
}

/**
 * Pivots a guest to the file that a job has copied or merged its disk into. The guest is paused until `onMoved` has
 * recorded that, so that no write reaches only one of the two files.
 */
async function pivot(virsh: Virsh, id: string, { target }: OpenDisk, onMoved: () => Promise<void>): Promise<void> {
  const [state] = await virsh.states(id)
  const isRunning = state !== undefined && powerOf(state) === 'running'
  if (isRunning) await virsh.suspend(id)
  try {
    await endJob(virsh, id, target, '--pivot')
    await onMoved()
  } finally {
    if (isRunning) await virsh.resume(id)
  }
}

/** Follows a job that was started until the guest uses its result. `first` is the disk as it was before. */
export async function followJob(
  virsh: Virsh,
  id: string,
  { first, find, isDone, abort, failure, onReady, onMoved }: BlockJob & { first: OpenDisk },
  { signal, progress }: { signal: AbortSignal; progress(done: number, total: number): void },
): Promise<void> {
  let idle = 0
  for (let disk = first; !isDone(disk); disk = await find()) {
    if (signal.aborted) {
      await abort(disk)
      signal.throwIfAborted()
    }
    const job = await jobOf(virsh, id, disk.target)
    idle = job === undefined ? idle + 1 : 0
    if (idle > MAX_IDLE_POLLS) throw new ApiError('unavailable', failure)
    if (job !== undefined) progress(job.done, job.total)
    if (disk.hasCaughtUp) {
      await onReady?.()
      await pivot(virsh, id, disk, onMoved)
    } else await delay(POLL_MS)
  }
}
