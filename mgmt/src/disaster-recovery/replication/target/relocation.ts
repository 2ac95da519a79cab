import { readKind } from '../../../core/kinds/kind-reader.ts'
import { forEachDisk } from '../../../core/tasks/for-each-disk.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { type StoredStandby, standbyKind } from '../../standby/standby.kind.ts'
import { standbyRef } from '../../standby/standby.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import { keyPoolOf, poolOf } from './volumes.ts'

/** The volumes of a replica that are in another pool than it is set to, unless that one is offline. */
async function misplacedVolumes(context: ReplicationContext, standby: StoredStandby) {
  const { storage } = context.ports
  const { held } = await context.standbys.get(standby)
  const wanted = (held?.disks ?? []).map(disk => ({ ...disk, poolId: poolOf(context, standby, disk.id) }))
  const poolIds = wanted.map(({ poolId }) => poolId)
  const keyVolumeId = (await context.engine.state(standby.id)).commit?.keyVolumeId
  const keyPoolId = (await keyPoolOf(context, poolIds)) ?? poolIds[0]
  const keys = keyVolumeId && keyPoolId ? [{ volumeId: keyVolumeId, sizeBytes: 0, poolId: keyPoolId }] : []
  const misplaced = []
  for (const each of [...wanted, ...keys]) {
    const volume = storage.describeVolume(each.volumeId)
    const isOnline = () => storage.layers.space(each.volumeId).then(Boolean, () => false)
    if (volume && volume.poolId !== each.poolId && (await isOnline())) misplaced.push(each)
  }
  return misplaced
}

async function move({ ports }: ReplicationContext, id: string, poolId: string, task: TaskContext): Promise<void> {
  const { moves } = ports.storage
  const cleanUp = async () => {
    const status = await moves.confirmedStatus(id)
    if (status.phase === 'cleanup') await moves.cleanUp(status)
  }
  await moves.check(id, { poolId }, { isOpen: false })
  await cleanUp()
  try {
    await moves.commit(id, await moves.prepareCopy(id, { poolId }, task))
  } finally {
    await cleanUp().catch(() => task.log('The files in the other pool will be deleted as soon as possible'))
  }
}

/**
 * Starts the task that moves a replica to the pools that it is set to, as soon as it is not locked. The volumes keep
 * their ids, and so their logs. What is not moved is copied from the source by the next cycle.
 */
export async function relocate(context: ReplicationContext, id: string, requestor: string, signal: AbortSignal) {
  const { core } = context
  const standbys = readKind(core.store, standbyKind)
  const standby = await standbys.get(id)
  const volumes = standby ? await misplacedVolumes(context, standby) : []
  if (standby === undefined || volumes.length === 0) return undefined
  const targets = [
    standbyRef(standby),
    ...volumes.map(({ volumeId }) => ({ kind: 'volumes', id: volumeId, name: standby.name })),
  ]
  const title = `Move standby VM ${standby.name}`
  const run = async (task: TaskContext) => {
    // It may have failed over, or have been edited again.
    const current = await standbys.get(id)
    const remaining = current ? await misplacedVolumes(context, current) : []
    const locked = remaining.filter(({ volumeId }) => targets.some(target => target.id === volumeId))
    await forEachDisk(locked, task, ({ volumeId, poolId }, part) => move(context, volumeId, poolId, part))
  }
  return await core.tasks.whenFree(id, signal, () =>
    core.tasks.start({ kind: 'standby-vm.move', title, targets, requestor, cancellable: true }, run),
  )
}
