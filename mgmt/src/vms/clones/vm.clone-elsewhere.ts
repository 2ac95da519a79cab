import type { PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { MigrationService } from '../migration/index.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmClone } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { cloneVm } from './vm.clone.ts'

/**
 * Clones a VM, optionally to another host: this host has the disks, so the clones are created here, then migrated.
 * Throws `illegal_state` before anything is changed when the other host cannot run them.
 */
export async function cloneTo(
  context: VmContext,
  parts: {
    snapshots: SnapshotService
    placement: Pick<PlacementPort, 'otherHost'>
    migration: Pick<MigrationService, 'migrate'>
  },
  original: StoredVm,
  { hostId = original.hostId, ...wanted }: VmClone,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const { snapshots, placement, migration } = parts
  if (hostId === original.hostId) return await cloneVm(context, snapshots, original, wanted, by)
  const { snapshotId, poolId, start } = wanted
  const config = snapshotId === undefined ? original.config : snapshots.stateOf(original.id, snapshotId).vm
  const clone = { name: wanted.name, hostId: original.hostId, config }
  const { name: hostName, isItsPool } = await placement.otherHost(clone, { hostId, poolId }, [])
  // This host cannot write to a local pool of the other one: the migration copies the disks there.
  const here = { ...wanted, start: false, poolId: isItsPool ? undefined : poolId }
  return await cloneVm(context, snapshots, original, here, by, async (clones, task) => {
    const problems: string[] = []
    for (const { id, name } of clones) {
      task.signal.throwIfAborted()
      task.log(`Migrating ${name} to ${hostName}`)
      try {
        const move = await migration.migrate(id, { hostId, poolId, start }, by)
        const { error } = await context.core.tasks.wait(move.id)
        if (error !== null)
          problems.push(`"${name}" was cloned, but could not be migrated to ${hostName}: ${error.message}`)
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        problems.push(`"${name}" was cloned, but could not be migrated to ${hostName}: ${error.message}`)
      }
    }
    if (problems.length > 0) throw new ApiError('illegal_state', problems.join(' '))
  })
}
