import type { StreamPort } from '../../cluster/cluster.port.ts'
import type { ComingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { SnapshotRecords } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Arrivals, createArrivals } from './arrivals.ts'
import { createDepartures, toMove } from './departure.ts'
import { createEvacuation, type Evacuation } from './evacuation.ts'
import { createHandOver } from './hand-over.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'
import { moveOptions } from './options.ts'
import { createReceiving } from './receiving.ts'
import { createSending } from './sending.ts'
import { createSnapshotStates } from './snapshot-states.ts'

export interface MigrationService extends Arrivals, Evacuation {
  /** Moves a VM to another host. Throws `illegal_state` with the reason when it cannot move. */
  migrate(vmId: string, wanted: Partial<VmMigrate>, by: Requestor): Promise<Task>
  options(vmId: string): Promise<VmMoveOptions>
  /** Starts a VM on another host, if a placement rule keeps it from running here. Throws `illegal_state`. */
  startElsewhere(vm: StoredVm, by: Requestor): Promise<Task | undefined>
}

/** Moves of VMs between hosts. */
export function createMigrationService(
  context: VmContext,
  parts: {
    placement: Omit<PlacementPort, 'commonCpuLevel'>
    schedules: ScheduleService
    snapshots: Pick<SnapshotRecords, 'all' | 'ofVm'>
    hostName(hostId: string): string
    peers: StreamPort
    shutdownMs?: number | undefined
  },
): MigrationService {
  const states = createSnapshotStates(context.core, parts.snapshots, context.tools.storage.layers)
  const snapshotsOf = parts.snapshots.ofVm
  const handOver = createHandOver(context, snapshotsOf)
  const sending = createSending(context, parts.peers, handOver)
  const receiving = createReceiving(context)
  const arrivals = createArrivals(context, parts.schedules, states, { sending, receiving })
  const { migrate, coming } = createDepartures(context, { ...parts, snapshotsOf, states, arrivals, sending, handOver })
  const optionsOf = async (vm: StoredVm, planned: readonly ComingVm[] = []) =>
    await moveOptions(context, vm, { ...parts, snapshotsOf, coming: () => [...coming(), ...planned] })
  return {
    ...arrivals,
    ...createEvacuation(context, { migrate, optionsOf }),
    async start(signal) {
      parts.peers.serveStreams(receiving.serve)
      await arrivals.start(signal)
    },
    migrate: async (vmId, wanted, by) => (await migrate(context.require(vmId), wanted, by)).task,
    options: async vmId => await optionsOf(context.require(vmId)),
    async startElsewhere(vm, by) {
      context.assertCan('start', vm)
      const hostId = await parts.placement.hostToStartOn(toMove(vm, snapshotsOf(vm.id)))
      return hostId === undefined ? undefined : (await migrate(vm, { hostId, start: true }, by)).task
    },
  }
}
