import type { StreamPort } from '../../cluster/cluster.port.ts'
import type { Batch, PlacementPort } from '../../cluster/placement/placement.port.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { createObstacles, type Obstacles } from '../obstacles/obstacles.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { SnapshotRecords } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { GuestPort } from '../vm.port.ts'
import type { StoredVm } from '../vm.store.ts'
import { arrivalsIn } from './arrivals.ts'
import type { DiskMoves } from './disks/disk-moves.ts'
import { createEvacuation, type Evacuation } from './evacuation.ts'
import type { VmMovePort } from './migration.port.ts'
import { isInProgress, toMove } from './migration.rules.ts'
import { moveOptions } from './options.ts'
import { readingPoolsOnce } from './pool-readings.ts'
import { createMigrationQueue } from './queue/queue.ts'
import { createRecovery, type Recovery } from './recovery.ts'
import { createReturns } from './return/return.ts'
import { createSnapshotStates } from './snapshot-states.ts'
import { createLiveSource } from './source.live.ts'
import { createSource } from './source.ts'
import { createLiveTarget } from './target.live.ts'
import { createTarget, type StartAfterFailure } from './target.ts'

export interface MigrationService extends VmMovePort, Pick<Recovery, 'start'>, Evacuation {
  readonly obstacles: Obstacles
  readonly awaitArrivals: GuestPort['awaitArrivals']
  /** Starts a VM on another host, if an affinity rule keeps it from running here. Throws `illegal_state`. */
  startElsewhere(vm: StoredVm, by: Requestor): Promise<Task | undefined>
  /** Migrates a VM that is off to any other host, ahead of the queue. */
  relocate(vm: StoredVm, by: Requestor): Promise<Task>
}

/** Migration of VMs between hosts. */
export function createMigrationService(
  context: VmContext,
  parts: {
    placement: PlacementPort
    disks: DiskMoves
    schedules: ScheduleService
    snapshots: Pick<SnapshotRecords, 'all' | 'ofVm'>
    needsLocalBackup(vmId: string): Promise<boolean>
    hostName(hostId: string): string
    peers: StreamPort
    members(): MemberPort
    startAfterFailure: StartAfterFailure
    requestRepair(vmId: string): Promise<void>
    shutdownMs?: number | undefined
  },
): MigrationService {
  const { placement, peers } = parts
  const snapshotsOf = parts.snapshots.ofVm
  const states = createSnapshotStates(context.core, parts.snapshots, context.tools.storage.layers)
  const liveSource = createLiveSource(context, peers, snapshotsOf)
  const liveTarget = createLiveTarget(context)
  const target = createTarget(context, { ...parts, states, live: liveTarget })
  const recovery = createRecovery(context, { ...parts, liveSource, liveTarget, target, states })
  context.hooks.arrival.push(recovery.finishArrival)
  const queue = createMigrationQueue(context.core, placement)
  const { migrate, inFlight } = createSource(context, {
    ...parts,
    snapshotsOf,
    states,
    recovery,
    queue,
    live: liveSource,
  })
  const obstacles = createObstacles(context, parts)
  const optionsOf = async (vm: StoredVm, batch?: Batch, snapshots = snapshotsOf(vm.id)) => {
    const pools = readingPoolsOnce(context.tools.storage, batch)
    return await moveOptions(context, vm, {
      placement,
      snapshots,
      inFlight: inFlight(),
      batch,
      pools,
      obstacles: await obstacles.ofMigration(vm, snapshots, pools, batch),
    })
  }
  /** An evacuation waits for the task of a VM, so what that has begun is no obstacle. */
  const optionsAfterTask = (vm: StoredVm, batch?: Batch) => {
    if (context.core.tasks.holder(vm.id) === undefined) return optionsOf(vm, batch)
    const complete = snapshotsOf(vm.id).filter(snapshot => !isInProgress(snapshot))
    return optionsOf({ ...vm, config: { ...vm.config, disks: remainingDisks(vm.config) } }, batch, complete)
  }
  return {
    ...createEvacuation(context, { migrate, optionsOf: optionsAfterTask }),
    obstacles,
    awaitArrivals: arrivalsIn(context.core),
    returns: createReturns(context, parts.members),
    async start() {
      peers.serveStreams(liveTarget.serve)
      queue.start()
      await recovery.start()
    },
    migrate: async (vmId, wanted, by) => (await migrate(context.require(vmId), wanted, by)).task,
    relocate: async (vm, by) => (await migrate(vm, {}, by, { isUrgent: true })).task,
    options: async vmId => await optionsOf(context.require(vmId)),
    async startElsewhere(vm, by) {
      const hostId = await placement.hostToStartOn(toMove(vm, snapshotsOf(vm.id)))
      if (hostId === undefined) return undefined
      // Nothing is copied, and a start must not wait for migrations that take hours.
      return (await migrate(vm, { hostId, start: true }, by, { isUrgent: true })).task
    },
  }
}
