import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import { packFirmware } from '../context/firmware.ts'
import { isOff, SHUTDOWN_MS, shutDown } from '../power/vm.power.ts'
import { rebootNote } from '../power/vm.reboot.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import type { DiskMoves } from './disks/disk-moves.ts'
import type { HostState, InPhase, MovePlan, MoveStep } from './migration.plan.ts'
import { snapshotFilesOf } from './migration.rules.ts'
import { migrationStore } from './migration.store.ts'
import type { Bandwidth } from './queue/bandwidth.ts'
import type { Recovery } from './recovery.ts'
import { MIGRATED_PARTS, type SnapshotStates } from './snapshot-states.ts'
import type { LiveSource } from './source.live.ts'
import { RESTARTED } from './source.resolve.ts'

type Context = PowerContext & Pick<VmContext, 'forget'>

/** Time for the target host to define and start the VM. After that, it does so when it can. */
const TARGET_MS = 120_000
const POLL_MS = 20

export interface SourceTools {
  disks: Pick<DiskMoves, 'moveWithin' | 'transfer' | 'abortTransfer' | 'release'>
  live: Pick<LiveSource, 'send' | 'sendImages' | 'tryRequest' | 'prepareTracking'>
  recovery: Pick<Recovery, 'finishArrival'>
  schedules: Pick<ScheduleService, 'handover' | 'forget'>
  states: Pick<SnapshotStates, 'pack'>
  snapshotsOf(vmId: string): StoredSnapshot[]
  hostName(hostId: string): string
  shutdownMs?: number | undefined
}

interface Run {
  vm: StoredVm
  target: { id: string; name: string }
  /** The task that has locked the VM and its volumes. */
  task: TaskContext
  bandwidth: Bandwidth
  postCopy: boolean
}

type Executors = { [Kind in MoveStep['kind']]: (step: Extract<MoveStep, { kind: Kind }>) => Promise<void> }

const until = (isOver: () => boolean | Promise<boolean>) => pollUntil(isOver, { everyMs: POLL_MS, forMs: TARGET_MS })

function executors(context: Context, parts: SourceTools, { vm, target, task, bandwidth, postCopy }: Run): Executors {
  const { core, records, driver, tools } = context
  const { id, hostId } = vm
  const migrations = migrationStore(core)
  /** The configurations of the volumes that were transferred so far. */
  const copies: Record<string, SentVolume> = {}
  let wasRestarted = false

  /** What the target host needs besides the records of the VM and its volumes, whether the VM is running or not. */
  const collectHostState = async (): Promise<HostState> => {
    // From here on, the records name the files of its disks, and its definition is not needed.
    await tools.noteFiles(vm)
    await tools.layouts.save(id)
    const schedule = await parts.schedules.handover(id)
    const snapshots = parts.snapshotsOf(id).map(snapshot => snapshot.id)
    await parts.states.pack(id, snapshots)
    return { ...schedule, ...(snapshots.length > 0 && { snapshots }) }
  }

  const prepareTracking = (isLive: boolean) =>
    parts.live.prepareTracking(vm, { targetId: target.id, copies, isLive }, task)

  return {
    async shutDown() {
      // Until another host owns the VM, it is started here again, whatever ends the migration.
      await rebootNote(context, id).write()
      // No other task may change or start it between the shutdown and the handover.
      await shutDown(context, id, { ...task, unlock() {} }, parts.shutdownMs ?? SHUTDOWN_MS)
    },

    async copyImages() {
      task.log('Copying the image in its CD drive')
      await parts.live.sendImages(id, target.id, task.signal)
    },

    async moveDisk({ volumeId, poolId }) {
      task.log(`Copying "${(await tools.storage.volumeForVm(volumeId)).name}"`)
      await parts.disks.moveWithin(volumeId, { poolId }, task, bandwidth.bytesPerSecond())
    },

    async transferDisk({ volumeId, poolId, isMirror, asLayers }) {
      // The target host may still have files of an earlier migration, even of one that a crash has just interrupted.
      if ((await tools.storage.moves.status(volumeId)).phase === 'sending') await parts.disks.abortTransfer(volumeId)
      if ((await tools.storage.moves.status(volumeId)).phase === 'cleanup')
        await parts.live.tryRequest(id, target.id, 'cleanup')
      await parts.disks.release(volumeId)
      // Another tool may have added a layer.
      if (asLayers) await tools.noteFiles(vm)
      const layers = asLayers && { snapshotFiles: snapshotFilesOf(parts.snapshotsOf(id), volumeId) }
      const to = { hostId: target.id, poolId, isMirror, limit: bandwidth, ...layers }
      copies[volumeId] = await parts.disks.transfer(volumeId, { ...to, vmId: id }, task)
    },

    async release({ volumeIds }) {
      // Until the previous migration is complete, the VM has no firmware here that could be taken along.
      await parts.recovery.finishArrival(id)
      for (const volumeId of volumeIds) await parts.disks.release(volumeId)
    },

    async migrateLive() {
      const hostState = await collectHostState()
      const tracking = await prepareTracking(true)
      task.signal.throwIfAborted()
      task.log(`Live migrating its memory${Object.keys(copies).length > 0 ? ' and disks' : ''}`)
      const sourceName = parts.hostName(hostId)
      const migration = { phase: 'sending', hostId, sourceName, hostState, targetId: target.id, copies } as const
      // The handover makes the old files garbage, but `finish` still has to read their changed blocks.
      using _oldFiles = tools.storage.moves.keepOldFiles(Object.keys(copies))
      const resolution = await parts.live.send(vm, migration, task, { bandwidth, postCopy, onCopied: tracking.begin })
      wasRestarted = resolution === 'restarted'
      if (!wasRestarted) task.log(`The VM is now running on ${target.name}`)
      await driver.undefine(id)
      await tracking.finish()
    },

    async migrateOffline({ start }) {
      const hostState = {
        ...(await collectHostState()),
        ...(await packFirmware({ driver, layers: tools.storage.layers }, id)),
      }
      const tracking = await prepareTracking(false)
      await tracking.begin()
      await tracking.finish()
      task.signal.throwIfAborted()
      // Copying may have taken hours, and other tools start VMs too.
      if (!isOff(await context.observer.refresh(id)))
        throw new ApiError('illegal_state', 'The VM was started in the meantime. Try again.')
      // No host keeps the definition of a VM that another one owns, so it is deleted before the handover. This record
      // has it defined here again if that does not happen.
      const own: InPhase<'defining'> = {
        phase: 'defining',
        hostId,
        sourceName: parts.hostName(hostId),
        hostState,
        start: false,
        afterFailure: false,
      }
      const revision = await migrations.put(id, own)
      try {
        await driver.undefine(id)
        const next = { ...own, hostId: target.id, start }
        await migrations.handOver({ vm, snapshots: parts.snapshotsOf(id), next, revision, copies })
      } catch (error) {
        // The owner defines it. Without quorum, that is left to its next start.
        await parts.recovery
          .finishArrival(id)
          .catch(cause => core.log.warn({ err: cause, vm: vm.name }, 'a VM is not defined again yet'))
        throw error
      }
    },

    async cleanUpSource({ snapshotIds }) {
      for (const each of snapshotIds) await tools.storage.layers.removeState(each, MIGRATED_PARTS)
      await parts.schedules.forget(id)
      await until(() => records.find(id)?.hostId !== hostId)
      context.forget(id)
    },

    /** Cancelling the task only ends the waiting. */
    async awaitTarget() {
      const isOver = await until(async () => task.signal.aborted || (await migrations.get(id)) === undefined)
      if (wasRestarted) throw new ApiError('unavailable', RESTARTED)
      if (!isOver) return task.log(`${target.name} will complete the migration when it responds`)
      // The task that has deleted the record still locks the VM for a moment.
      if (!task.signal.aborted) await parts.live.tryRequest(id, target.id, 'unlocked')
    },

    // Storage tries again periodically.
    deleteOldDisks: () => tools.storage.collectGarbage().catch(() => {}),
  }
}

/** Runs the steps of a plan. After a crash nothing of the plan is needed: the records say what remains to do. */
export async function runMove(context: Context, parts: SourceTools, plan: MovePlan, run: Run): Promise<void> {
  const table = executors(context, parts, run)
  try {
    // The table maps each kind to the function for its own step; the compiler cannot follow that through an index.
    for (const step of plan.steps) await (table[step.kind] as (step: MoveStep) => Promise<void>)(step)
  } catch (error) {
    // A volume that was handed over nevertheless no longer belongs to this host, and storage refuses to change it.
    for (const id of plan.transfers)
      await parts.disks
        .abortTransfer(id)
        .catch(cause => context.core.log.warn({ err: cause, volume: id }, 'the target host keeps a copy of a volume'))
    // Otherwise the target host deletes its copies with its next check for leftovers.
    if (plan.transfers.length > 0) void parts.live.tryRequest(run.vm.id, run.target.id, 'cleanup')
    throw error
  }
}
