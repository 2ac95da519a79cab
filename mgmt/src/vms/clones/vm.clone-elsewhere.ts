import type { PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { accepting, checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { VmClone } from '../../model/vms/vm.schema.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import { copyOfVolume } from '../../storage/volumes/intent.rules.ts'
import { copyOfVm } from '../intent.rules.ts'
import type { MigrationService } from '../migration/index.ts'
import { startForUser } from '../power/vm.power.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { type CloneTarget, cannotSpread, NEEDS_SHARED_POOL, spreadClones } from './spread.ts'
import { cloneVm } from './vm.clone.ts'

/**
 * Clones a VM, optionally to other hosts: this host has the disks, so the clones are created here, then migrated.
 * Throws `illegal_state` before anything is changed when the other hosts cannot run them.
 */
export async function cloneTo(
  context: PowerContext & Pick<VmContext, 'forget' | 'hasAgent'>,
  parts: {
    snapshots: SnapshotService
    placement: Pick<PlacementPort, 'otherHost' | 'otherHosts'>
    migration: Pick<MigrationService, 'migrate' | 'startElsewhere'>
  },
  original: StoredVm,
  { hostId, spread = false, ...wanted }: VmClone,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const { snapshots, placement, migration } = parts
  if (spread && hostId !== undefined)
    throw new ApiError('invalid_request', 'Specify either a host or spread, not both.', {
      details: { hostId: 'not with spread' },
    })
  const { tags } = wanted
  if (tags) checkLoss({ changes: [copyOfVm(original.id, { ...original, config: { ...original.config, tags } })] })
  if (!spread && (hostId ?? original.hostId) === original.hostId)
    return await cloneVm(context, snapshots, original, wanted, by)
  const { snapshotId, poolId, start } = wanted
  const { config } = snapshotId === undefined ? original : await snapshots.settingsOf(original.id, snapshotId)
  const clone = { name: wanted.name, hostId: original.hostId, projectId: original.projectId, config }
  if (spread && poolId !== undefined) {
    await context.checks.pool(poolId)
    if (!(await readKind(context.core.store, poolKind).get(poolId))?.config.shared)
      throw cannotSpread(NEEDS_SHARED_POOL)
  }
  const chosen = spread ? undefined : await placement.otherHost(clone, { hostId, poolId }, [])
  const targets: CloneTarget[] = chosen
    ? Array(wanted.count).fill(chosen)
    : await spreadClones(placement, clone, wanted)
  if (poolId !== undefined) checkLoss({ changes: config.disks.map(({ volumeId }) => copyOfVolume(volumeId, poolId)) })
  // This host cannot write to a local pool of the other one: the migration copies the disks there.
  const here = { ...wanted, start: false, poolId: chosen?.isItsPool ? undefined : poolId }
  return await cloneVm(context, snapshots, original, here, by, async (clones, task) => {
    const problems: string[] = []
    for (const [index, { id, name }] of clones.entries()) {
      task.signal.throwIfAborted()
      const target = targets[index]
      if (target === undefined && !start) continue
      task.log(target ? `Migrating ${name} to ${target.name}` : `Starting ${name}`)
      const failed = `"${name}" was cloned, but could not be ${target ? `migrated to ${target.name}` : 'started'}`
      try {
        const next = target
          ? await accepting(['encryption'], () => migration.migrate(id, { hostId: target.id, poolId, start }, by))
          : await startForUser(context, context.require(id), by, migration.startElsewhere)
        const { error } = await context.core.tasks.wait(next.id)
        if (error !== null) problems.push(`${failed}: ${error.message}`)
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        problems.push(`${failed}: ${error.message}`)
      }
    }
    if (problems.length > 0) throw new ApiError('illegal_state', problems.join(' '))
  })
}
