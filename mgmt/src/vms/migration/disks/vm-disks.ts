import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { VmMoveDisks } from '../../../model/vms/vm.schema.ts'
import { inPool } from '../../../storage/volumes/intent.rules.ts'
import type { VmContext } from '../../vm.context.ts'
import type { StoredVm } from '../../vm.store.ts'
import type { DiskMoves } from './disk-moves.ts'

/**
 * Moves all or some disks of a VM to another pool, one after the other, even while it runs. Those that were moved stay
 * there when the task is cancelled or a later one fails.
 */
export async function moveDisks(
  context: Pick<VmContext, 'checks' | 'tools' | 'assertCan' | 'task'>,
  moves: Pick<DiskMoves, 'toMove' | 'moveWithin'>,
  vm: StoredVm,
  { poolId, volumeIds: chosen }: VmMoveDisks,
  by: Requestor,
): Promise<Task> {
  const { storage } = context.tools
  context.assertCan('moveDisk', vm)
  await context.checks.pool(poolId)
  const all = vm.config.disks.map(disk => disk.volumeId)
  if (all.length === 0) throw new ApiError('illegal_state', `"${vm.name}" has no disks.`)
  if (chosen?.some(id => !all.includes(id)))
    throw new ApiError('invalid_request', `"${vm.name}" does not have all of these volumes.`, {
      details: { volumeIds: 'not all are disks of this VM' },
    })
  const volumeIds = await moves.toMove(chosen ? all.filter(id => chosen.includes(id)) : all, poolId)
  if (volumeIds.length === 0)
    throw new ApiError('illegal_state', `These disks of "${vm.name}" are already in this pool. Choose another pool.`)
  checkLoss({ changes: volumeIds.map(id => inPool(id, poolId)) })
  const move = async (task: TaskContext) => {
    for (const [index, volumeId] of volumeIds.entries()) {
      task.signal.throwIfAborted()
      const { name } = await storage.volumeForVm(volumeId)
      task.log(`Copying "${name}"${volumeIds.length > 1 ? ` (${index + 1} of ${volumeIds.length})` : ''}`)
      await moves.moveWithin(volumeId, { poolId }, task)
    }
  }
  return await context.task('vm.move-disks', `Move the disks of ${vm.name}`, vm, by, move, {
    verbs: ['moveDisk'],
    volumeIds,
  })
}
