import type { DiskSource } from '../../backups/repository.port.ts'
import { BlockMap } from '../../core/lib/block-map.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { TrackingPort } from '../../storage/tracking/tracking.port.ts'
import type { VolumeDisk } from '../context/vm.disks.ts'
import { messageOf } from './backup.context.ts'
import type { Checkpoint } from './checkpoint.store.ts'
import type { Capture } from './driver/backup.driver.ts'

/**
 * Adds to a capture the changes that its bitmaps lack: what the snapshots of a pool show, and what the earlier
 * checkpoint carries (adr/0078). A failure only means that more is read. Without `compares`, it only takes snapshots.
 */
export function poolTracking(
  tracking: TrackingPort,
  disks: readonly VolumeDisk[],
  { checkpoint, since, compares = true }: { checkpoint: string; since: Checkpoint | undefined; compares?: boolean },
  task: Pick<TaskContext, 'log' | 'signal'>,
) {
  const begun = new Map<string, VolumeDisk>()
  /** For the new checkpoint. */
  const carried: Record<string, string> = {}
  const report = (name: string) => (error: unknown) => {
    task.signal.throwIfAborted()
    task.log(`The pool cannot track the changes of ${name}: ${messageOf(error)}`)
    return undefined
  }

  const fromSnapshots = async ({ name, sizeBytes }: DiskSource, capture: Capture) => {
    const disk = begun.get(name)
    if (disk === undefined) return undefined
    // The snapshot lacks these writes, but the backup has them. If they are discarded later, no snapshot ever shows them.
    const late = await capture.writesSincePrepare(name)
    carried[name] = new BlockMap(sizeBytes).add(late).encode()
    const earlier = since?.carried?.[name]
    if (!compares || !earlier || since?.sizes[name] !== sizeBytes) return undefined
    const between = await tracking.changes(disk, { from: since.name, to: checkpoint }, task.signal)
    return between && new BlockMap(sizeBytes, earlier).add(between).add(late).encode()
  }

  return {
    carried,
    async prepare(): Promise<void> {
      for (const disk of disks.filter(tracking.supports))
        await tracking.begin(disk, checkpoint).then(() => begun.set(disk.name, disk), report(disk.name))
    },
    async sourcesOf(capture: Capture): Promise<DiskSource[]> {
      const sources: DiskSource[] = []
      for (const source of capture.sources) {
        const changes = await fromSnapshots(source, capture).catch(report(source.name))
        const earlier = since?.carried?.[source.name]
        if (earlier === null) sources.push({ ...source, bitmap: undefined })
        else sources.push({ ...source, changes: changes ?? (source.bitmap && earlier) })
      }
      return sources
    },
  }
}
