import type { Batch, PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import { blocker, type Obstacle } from '../../core/api/obstacle.schema.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { RESTORING } from '../context/vm.locks.ts'
import type { DiskMoves } from '../migration/disks/disk-moves.ts'
import { whySnapshotsStay } from '../migration/disks/local-disks.ts'
import { toMove, volumesOf, whyNotWhileRunning } from '../migration/migration.rules.ts'
import { type StartCheckContext, whyNotStart } from '../power/start-check.ts'
import type { SnapshotRecords, StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { obstacleOf, obstaclesOf, snapshotsWith } from './obstacle.rules.ts'
import type { HostFailoverPreview, VolumeMovePreview } from './obstacle.schema.ts'
import { type Verdict, verdictOf } from './verdict.rules.ts'

/** What stands in the way of migrating a VM, of its failover, and of moving its disks. */
export interface Obstacles {
  ofMigration(
    vm: StoredVm,
    snapshots: readonly StoredSnapshot[],
    pools: Pick<StoragePort, 'layers'>,
    batch?: Batch,
  ): Promise<Obstacle[]>
  /** Reads only the store, so it is quick, and works while storage does not respond. */
  verdictOn(vm: StoredVm): Promise<Verdict>
  /** Throws `not_found`. */
  ofFailover(hostId: string): Promise<HostFailoverPreview>
  /** Throws `not_found`. */
  ofVolumeMove(volumeId: string, poolId: string): Promise<VolumeMovePreview>
}

export function createObstacles(
  context: StartCheckContext & Pick<VmContext, 'powerOf'>,
  parts: {
    placement: Pick<PlacementPort, 'localResources'>
    snapshots: Pick<SnapshotRecords, 'ofVm'>
    disks: Pick<DiskMoves, 'toMove'>
    /** Whether a VM runs from a backup that only one host can read. */
    needsLocalBackup(vmId: string): Promise<boolean>
    /** Empty for an unknown host. */
    hostName(hostId: string): string
  },
): Obstacles {
  const { core, records, observer, powerOf } = context
  const { storage } = context.tools

  const ofMigration: Obstacles['ofMigration'] = async (vm, snapshots, pools, batch) => {
    const power = powerOf(vm)
    const local = await parts.placement.localResources(toMove(vm, snapshots), batch)
    const volumeIds = local.flatMap(({ kind, id }) => (kind === 'volumes' ? id : []))
    const observed = power === 'running' ? observer.get(vm.id) : undefined
    const why = observed && whyNotWhileRunning(observed)
    return obstaclesOf({
      vm,
      power,
      snapshots,
      vms: volumesOf(vm, snapshots).flatMap(records.usersOf),
      local,
      hasLinkedClones: (await whySnapshotsStay(pools, snapshots, volumeIds)) !== undefined,
      whyNotLive: why && `${why.charAt(0).toUpperCase()}${why.slice(1)}.`,
    })
  }

  const whyNotStartElsewhere = async (vm: StoredVm) => {
    if (core.tasks.hasHold(vm.id, RESTORING) && (await parts.needsLocalBackup(vm.id)))
      return 'It is still being restored from a backup target that only its current host can read.'
    return (await whyNotStart(context, vm, { reason: 'failover' }))?.message
  }

  const verdictOn = async (vm: StoredVm) => {
    const snapshots = parts.snapshots.ofVm(vm.id)
    const local = await parts.placement.localResources(toMove(vm, snapshots))
    // Only a disk that was detached can belong to another VM.
    const vms = volumesOf(vm, snapshots).length > vm.config.disks.length ? [...records.all()] : []
    return verdictOf({ vm, snapshots, vms, local }, await whyNotStartElsewhere(vm))
  }

  const refusalOf = async (volumeId: string, poolId: string): Promise<Obstacle[]> => {
    try {
      await parts.disks.toMove([volumeId], poolId)
      return []
    } catch (error) {
      if (error instanceof ApiError) return [blocker(error.code, error.message)]
      throw error
    }
  }

  return {
    ofMigration,
    verdictOn,

    async ofFailover(hostId) {
      if (parts.hostName(hostId) === '') throw notFound('host', hostId)
      const vms: HostFailoverPreview['vms'] = []
      const on = [...records.complete()].filter(vm => vm.hostId === hostId && !['off', 'crashed'].includes(powerOf(vm)))
      for await (const vm of inSlices(on, 20))
        vms.push({ id: vm.id, name: vm.name, obstacles: (await verdictOn(vm)).obstacles })
      return { vms }
    },

    async ofVolumeMove(volumeId, poolId) {
      const layers = await storage.layers.ownedBy([volumeId])
      const holding = [...records.all()].flatMap(({ id }) => {
        const snapshots = snapshotsWith(parts.snapshots.ofVm(id), [volumeId])
        return snapshots.length > 0 ? [obstacleOf('disk_snapshots', id, snapshots)] : []
      })
      return {
        usedBytes: layers.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0),
        obstacles: holding.length > 0 ? holding : await refusalOf(volumeId, poolId),
      }
    },
  }
}
