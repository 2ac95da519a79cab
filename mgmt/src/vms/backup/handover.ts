import { BlockMap } from '../../core/lib/block-map.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { storesBitmaps } from '../../storage/tracking/checkpoint.rules.ts'
import type { FileInPool } from '../../storage/tracking/tracking.port.ts'
import type { VolumeDisk } from '../context/vm.disks.ts'
import { diskOf } from '../context/vm.disks.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { messageOf } from './backup.context.ts'
import { type Checkpoint, checkpointStore } from './checkpoint.store.ts'

/** Takes the changed block tracking of a volume along to another pool. Neither step rejects. */
export interface Handover {
  /** When the copy is complete, and before the VM uses it. */
  begin(copy: FileInPool): Promise<void>
  /** When the VM has left the old file, and before that is deleted. */
  finish(): Promise<void>
}

/** Keeps the record small. It is enough for some 50,000 scattered changes. */
const MAX_CARRIED_LENGTH = 64 * 1024

export type BeginTracking = (copy: FileInPool, checkpoint: string) => Promise<void>

/** In a pool of this host. */
export const beginTracking =
  ({ driver, tools }: Pick<VmContext, 'driver' | 'tools'>, vmId: string): BeginTracking =>
  (copy, checkpoint) =>
    storesBitmaps(copy)
      ? driver.backups.trackCopy(vmId, copy.file, checkpoint)
      : tools.storage.tracking.begin(copy, checkpoint)

/** Each checkpoint begins anew in the copy, and its record carries what had changed until then. */
export function handoverOf(
  context: Pick<VmContext, 'core' | 'driver' | 'tools'>,
  vm: StoredVm,
  {
    volumeId,
    isLive,
    track = beginTracking(context, vm.id),
  }: { volumeId: string; isLive: boolean; track?: BeginTracking },
  task: Pick<TaskContext, 'log' | 'signal'>,
): Handover {
  const { tracking } = context.tools.storage
  const { backups: driver } = context.driver
  const store = checkpointStore(context.core)
  const begun: { old: VolumeDisk; checkpoint: Checkpoint; sizeBytes: number }[] = []

  const begin = async (copy: FileInPool) => {
    const attached = vm.config.disks.find(disk => disk.volumeId === volumeId)
    const checkpoints = await store.of(vm.id)
    if (attached === undefined || checkpoints.length === 0) return
    const old = await diskOf(context, attached)
    const isLeftToLibvirt = isLive && storesBitmaps(old) && storesBitmaps(copy)
    if (isLeftToLibvirt || !(storesBitmaps(old) || tracking.supports(old))) return
    for (const checkpoint of checkpoints) {
      const sizeBytes = checkpoint.sizes[old.name]
      const earlier = checkpoint.carried?.[old.name]
      const isKnown = storesBitmaps(old) ? earlier !== null : typeof earlier === 'string'
      if (sizeBytes === undefined || !isKnown) continue
      // First, because after a crash the copy would claim that nothing has changed.
      await store.carry(vm.id, checkpoint.name, old.name, null)
      await track(copy, checkpoint.name)
      begun.push({ old, checkpoint, sizeBytes })
    }
  }

  const finish = async () => {
    for (const { old, checkpoint, sizeBytes } of begun) {
      const { name, carried } = checkpoint
      const ranges = storesBitmaps(old)
        ? await driver.storedChanges(vm.id, old, { name, sizeBytes })
        : await tracking.changes(old, { from: name }, task.signal)
      const changes = ranges && new BlockMap(sizeBytes, carried?.[old.name] ?? undefined).add(ranges).encode()
      if (changes && changes.length <= MAX_CARRIED_LENGTH) await store.carry(vm.id, name, old.name, changes)
    }
  }

  const report = (error: unknown) => task.log(`The next backup will read the whole disk: ${messageOf(error)}`)
  return { begin: copy => begin(copy).catch(report), finish: () => finish().catch(report) }
}
