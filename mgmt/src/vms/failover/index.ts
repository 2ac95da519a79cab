import {
  arrivalRecord,
  conflictRecord,
  disputedRecord,
  leftoverRecord,
  powerRecord,
  protectedRecord,
  restartRecord,
} from '../../cluster/failover/vm-failover.kind.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { allSteps } from '../../core/lib/together.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import { rebootJournal } from '../power/vm.reboot.ts'
import type { StoredVm } from '../vm.store.ts'
import { noteDeleted } from './deleted-vms.ts'
import { type FailoverContext, unchanged, volumeIdsOf } from './failover.context.ts'
import type { FailoverPort, LostStoragePort, RescuePort, TakeOverPreviewPort, VmAtRisk } from './failover.port.ts'
import { createFailover } from './failover.ts'
import { createFirmwareStates } from './firmware-states.ts'
import { createLeftovers } from './leftovers.ts'
import type { PowerStates } from './power-states.ts'
import { createReassignment } from './reassignment.ts'
import { createVmRecovery, type VmRecoveryService } from './recovery.ts'
import { createReplication } from './replication.ts'
import { createRestarter } from './restarts.ts'
import { FAILOVER_TIMES } from './start.ts'
import { takeOverPreview } from './takeover-preview.ts'
import { replicateWithoutFailover } from './unprotected-firmware.ts'

export interface VmFailover extends FailoverPort, LostStoragePort, RescuePort, TakeOverPreviewPort {
  readonly recovery: VmRecoveryService
  /** For alerts. */
  atRisk(): Promise<VmAtRisk[]>
  /** Begins to watch the VMs of this host. */
  start(): Promise<void>
}

/** The part of high availability that works on VMs. */
export function createVmFailover(
  context: FailoverContext,
  parts: {
    power: PowerStates
    migrate(vm: StoredVm): Promise<Task>
    liveMigrate(vmId: string, reason: string): Promise<Task>
    finishMerges(vmId: string): void
  },
  times = FAILOVER_TIMES,
): VmFailover {
  const { core, records, observer } = context
  const firmware = createFirmwareStates(context)
  const replication = createReplication(context, { firmware, power: parts.power })
  const restarter = createRestarter(context, parts.migrate, times.roundMs)
  const leftovers = createLeftovers(context)
  const reassignment = createReassignment(context, firmware)
  const recovery = createVmRecovery(context, { reassignment, leftovers, firmware })
  const arrivals = openRecords(core.store, arrivalRecord)
  const marks = openRecords(core.store, protectedRecord)
  const disputed = openRecords(core.hostStore, disputedRecord)
  const conflicts = openRecords(core.store, conflictRecord)
  const byVm = [
    arrivals,
    marks,
    conflicts,
    openRecords(core.store, powerRecord),
    openRecords(core.store, restartRecord),
  ]
  const restarting = new Set<string>()
  const own = (ids: readonly string[]) => ids.flatMap(id => context.own(id) ?? [])
  context.hooks.firmware.push(vmId => firmware.replace(context.require(vmId)))
  context.hooks.deletion.push(async vmId => {
    await noteDeleted(core, records.known(vmId))
    await firmware.forget(vmId)
    for (const each of [...byVm, disputed]) if (await each.has(vmId)) await each.delete(vmId)
  })

  /** The failed host may have been merging a snapshot. */
  const finishArrivals = async () => {
    for (const { id } of own(await arrivals.ids())) {
      if ((await migrationStore(core).get(id)) !== undefined || core.tasks.isLocked(id)) continue
      await arrivals.delete(id)
      parts.finishMerges(id)
    }
  }

  /** Deletes the records of VMs that left with their host, or that an earlier version has deleted. */
  const removeOrphans = async () => {
    for (const each of byVm) {
      for (const id of await each.ids())
        if (!(await readKind(core.store, vmKind).has(id)))
          await transact(core.store, [each.deleting(id), unchanged(context, { id, revision: 0 })])
    }
  }

  const round = async () => {
    if (!observer.known) return
    const vms = [...records.all()].filter(vm => core.owns(vm) && vm.phase === 'ready')
    await allSteps(
      leftovers.discardNoted,
      () => restarter.check(vms),
      finishArrivals,
      () => replication.update(vms),
    )
  }

  return {
    ...createFailover(context, { reassignment, leftovers, restarter, restarting }),
    previewTakeOver: takeOverPreview(context, reassignment, firmware),
    recovery,
    planRescue: recovery.planRescue,

    isIdle: vmId => observer.known && isOff(observer.get(vmId)) && !core.tasks.isLocked(vmId),

    async completedWrites(vmId, poolId) {
      const isInPool = ({ volumeId }: { volumeId: string }) =>
        context.tools.storage.describeVolume(volumeId)?.poolId === poolId
      const diskIds = (records.find(vmId)?.config.disks ?? []).filter(isInPool).map(({ id }) => id)
      return await context.driver.completedWrites(vmId, diskIds).catch(error => {
        core.log.warn({ err: error, vm: vmId }, 'a VM does not tell whether it still reaches its pool')
        return undefined
      })
    },

    async evacuate(vmId) {
      const task = await parts.liveMigrate(vmId, 'Its host has lost a shared pool, and has to be reset.')
      const { status, error } = await core.tasks.wait(task.id, core.workers.signal)
      if (status !== 'succeeded') throw new Error(error?.message ?? 'The migration was cancelled.')
    },

    async atRisk() {
      const unprotected = own(await marks.ids()).flatMap(({ id, name, config }): VmAtRisk[] => {
        const reason = context.protection.protectionOf(id)?.reason
        const isExpected = config.restartElsewhere !== false && !isOff(observer.get(id))
        return reason && isExpected ? [{ id, name, risk: 'unprotected', reason }] : []
      })
      const others = own(await disputed.ids()).map(({ id, name }): VmAtRisk => ({ id, name, risk: 'disputed' }))
      const conflicting = (await conflicts.listReadable()).flatMap(({ id, value }) =>
        own([id]).map(({ name }): VmAtRisk => ({ id, name, risk: 'conflict', ...value })),
      )
      const held = [...records.all()].flatMap((vm): VmAtRisk[] => {
        if (!core.owns(vm) || others.some(({ id }) => id === vm.id)) return []
        const reason = volumeIdsOf(vm).map(context.claims.knownRefusal).find(Boolean)
        return reason ? [{ id: vm.id, name: vm.name, risk: 'held', reason }] : []
      })
      return [...unprotected, ...others, ...held, ...conflicting]
    },

    async start() {
      const { workers, log } = core
      const noteReboot = (id: string, note: unknown) => void restarting[note ? 'add' : 'delete'](id)
      await rebootJournal(core).follow(noteReboot, { signal: workers.signal, log })
      // Without high availability, only its remaining records and those of a manual recovery need rounds.
      const stored = new Set<string>()
      for (const [index, each] of [...byVm, openRecords(core.store, leftoverRecord)].entries()) {
        const note = (id: string, record: unknown) => void stored[record ? 'add' : 'delete'](`${index} ${id}`)
        await each.follow(note, { signal: workers.signal, log })
      }
      workers.add('protected-vms', {
        title: 'Watching protected VMs',
        everyMs: times.roundMs,
        maxRetryMs: times.roundMs,
        mayHang: true,
        when: () => context.protection.activeGeneration() !== undefined || stored.size > 0 || restarter.hasCrashes(),
        run: round,
      })
      await replicateWithoutFailover(context, firmware)
      workers.recover('unused-failover-records', { title: 'Deleting the state of deleted VMs', run: removeOrphans })
    },
  }
}
