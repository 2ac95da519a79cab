import { isDeepStrictEqual } from 'node:util'
import type { IncomingVm, MovingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskControl } from '../../core/tasks/task-engine.ts'
import { largerOf } from '../../model/resource-pools/held-size.rules.ts'
import { inPool } from '../../storage/volumes/intent.rules.ts'
import type { VmVerbs } from '../context/vm.locks.ts'
import { actOnVm, isOff, SHUTDOWN_MS } from '../power/vm.power.ts'
import { rebootNote } from '../power/vm.reboot.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { describeCopies, whySnapshotsStay } from './disks/local-disks.ts'
import { type MoveMode, planMove } from './migration.plan.ts'
import { runningCpuOf, toMove, volumesOf, whyNotMigratable, whyNotWhileRunning } from './migration.rules.ts'
import type { VmMigrate } from './migration.schema.ts'
import { bandwidthOf, describeLimit } from './queue/bandwidth.ts'
import type { MigrationQueue } from './queue/queue.ts'
import { originStore } from './return/origin.store.ts'
import { runMove, type SourceTools } from './source.steps.ts'

type Context = PowerContext & Pick<VmContext, 'powerOf' | 'forget'>

type Target = Awaited<ReturnType<PlacementPort['otherHost']>>

/** The side of the host that a VM leaves: selects the target host, plans the migration, and runs it as a task. */
export interface Source {
  /** Throws `illegal_state` with the reason when the VM cannot be migrated. */
  migrate(
    vm: StoredVm,
    wanted: Partial<VmMigrate>,
    by: Requestor,
    options?: {
      /** The VM may return when its host exits maintenance mode. */
      isEvacuation?: boolean
      /** The migration is not queued. */
      isUrgent?: boolean
    },
  ): Promise<{ task: Task; hostName: string; hasBegun(): boolean }>
  /** VMs that are queued or being migrated: their target hosts do not count them yet. */
  inFlight(): readonly IncomingVm[]
}

function verbsOf(mode: MoveMode, starts: boolean): VmVerbs {
  if (mode === 'live') return ['migrateRunning']
  if (mode === 'restart') return ['shutdown', 'migrate', 'start']
  return starts ? ['migrate', 'start'] : ['migrate']
}

const idsOf = (snapshots: readonly StoredSnapshot[]) => snapshots.map(({ id }) => id)

/** Starts a VM again that was shut down for a migration which did not succeed. */
async function restartUnlessMigrated(context: Context, id: string, ended: Task, by: Requestor): Promise<void> {
  // The next service does it.
  if (ended.error?.code === 'interrupted') return
  const { core, records, observer, shuttingDown } = context
  const note = rebootNote(context, id)
  if (ended.status === 'cancelled' && !isOff(observer.get(id))) {
    // The guest completes its shutdown even after the migration was cancelled. If a user stops the VM, it stays off.
    shuttingDown.add(id)
    await observer.until(id, isOff, SHUTDOWN_MS, new AbortController().signal)
    if (!shuttingDown.delete(id)) return await note.remove()
  }
  const vm = records.find(id)
  if (ended.status !== 'succeeded' && vm !== undefined && core.owns(vm) && isOff(observer.get(id)))
    await core.tasks.wait((await actOnVm(context, vm, 'start', by)).id)
  await note.remove()
}

export function createSource(
  context: Context,
  parts: SourceTools & { placement: Pick<PlacementPort, 'otherHost'>; queue: MigrationQueue },
): Source {
  const { core, records, observer, tools } = context
  const { snapshotsOf, queue } = parts
  const origins = originStore(core.store)
  const inTurn = inTurns()
  const inFlight = () => queue.incoming(vmId => records.find(vmId)?.hostId)

  const refuseBound = (vm: StoredVm) => {
    const reason = whyNotMigratable(vm, snapshotsOf(vm.id), records.all())
    if (reason !== undefined) throw new ApiError('illegal_state', `"${vm.name}" cannot be migrated: ${reason}`)
  }

  /** A running VM that cannot be live migrated is restarted, if that is allowed. */
  const select = async (
    vm: StoredVm,
    { hostId, poolId, live = false, shutDown = false }: Partial<VmMigrate>,
    isRunning: boolean,
  ): Promise<{ target: Target; mode: MoveMode; running?: MovingVm['running']; whyNotLive?: string }> => {
    const snapshots = snapshotsOf(vm.id)
    const choose = async (running?: MovingVm['running']) => {
      const { memoryMiB } = largerOf(vm.config, running && observer.get(vm.id)?.live)
      const target = await parts.placement.otherHost(
        { ...toMove({ ...vm, config: { ...vm.config, memoryMiB } }, snapshots), running },
        { hostId, poolId },
        inFlight(),
      )
      const reason = await whySnapshotsStay(tools.storage, snapshots, target.copied)
      if (reason !== undefined) throw new ApiError('illegal_state', `"${vm.name}" cannot be migrated: ${reason}`)
      return target
    }
    if (!isRunning || !live) return { target: await choose(), mode: isRunning && shutDown ? 'restart' : 'offline' }
    try {
      const observed = observer.get(vm.id)
      const reason = observed?.live ? whyNotWhileRunning(observed) : 'it is off'
      if (!observed?.live || reason !== undefined)
        throw new ApiError('illegal_state', `"${vm.name}" cannot be live migrated: ${reason}.`)
      const running = runningCpuOf(observed.live)
      return { target: await choose(running), mode: 'live', running }
    } catch (error) {
      if (!shutDown || !(error instanceof ApiError) || error.code !== 'illegal_state') throw error
      return { target: await choose(), mode: 'restart', whyNotLive: error.message }
    }
  }

  /** The VM was not locked while the target host was selected. One VM on two hosts would destroy its disks. */
  const refuseChanged = async (vm: StoredVm, snapshotIds: readonly string[], mode: MoveMode) => {
    const isSame =
      records.find(vm.id)?.revision === vm.revision && isDeepStrictEqual(idsOf(snapshotsOf(vm.id)), snapshotIds)
    const observed = await observer.refresh(vm.id)
    const isAsPlanned = mode === 'restart' || (mode === 'live' ? observed?.power === 'running' : isOff(observed))
    if (!isSame || !isAsPlanned)
      throw new ApiError('illegal_state', 'The VM was started or changed in the meantime. Try again.')
    refuseBound(vm)
  }

  /** Records whether the VM returns when its host exits maintenance mode. Returns what to call after the migration. */
  const noteOrigin = async (vm: StoredVm, target: Target, isEvacuation: boolean) => {
    if (!isEvacuation) return await origins.beforeMigration(vm.id, target.id)
    const statuses = await Promise.all(target.copied.map(id => tools.storage.moves.status(id)))
    const poolIds = [...new Set(statuses.map(({ poolId }) => poolId))]
    await origins.noteEvacuation({ vmId: vm.id, homeId: vm.hostId, poolIds }, target.id)
    return async () => {}
  }

  /** One selection at a time, so that each counts those before it. */
  const reserve = (vm: StoredVm, wanted: Partial<VmMigrate>, isRunning: boolean) =>
    inTurn(async () => {
      const selected = await select(vm, wanted, isRunning)
      const { poolId } = wanted
      if (poolId !== undefined) checkLoss({ changes: selected.target.copied.map(id => inPool(id, poolId)) })
      const { cpus, memoryMiB } = largerOf(vm.config, selected.mode === 'live' ? observer.get(vm.id)?.live : null)
      const isOn = selected.mode !== 'offline' || wanted.start === true
      const ticket = queue.enter({
        vmId: vm.id,
        hostId: vm.hostId,
        targetId: selected.target.id,
        cpus,
        memoryMiB,
        isOn,
      })
      return { ...selected, ticket }
    })

  return {
    inFlight,

    async migrate(vm, wanted, by, { isEvacuation = false, isUrgent = false } = {}) {
      const { poolId, live, shutDown, start = false, reason } = wanted
      const isRunning = context.powerOf(vm) === 'running'
      context.assertCan(verbsOf(isRunning && live ? 'live' : isRunning && shutDown ? 'restart' : 'offline', start), vm)
      refuseBound(vm)
      const snapshots = snapshotsOf(vm.id)
      const volumeIds = volumesOf(vm, snapshots)
      const snapshotIds = idsOf(snapshots)
      const { target, mode, running, whyNotLive, ticket } = await reserve(vm, wanted, isRunning)
      const copied = describeCopies(vm, snapshots, target.copied)
      const copy = poolId === undefined ? undefined : { ...copied, poolId, isOnTarget: target.isItsPool }
      const plan = planMove({ mode, start, volumeIds, snapshotIds, copy, needsImages: target.needsImages === true })

      const awaitSlot = async (task: TaskControl) => {
        await ticket.admitted({
          signal: task.signal,
          isUrgent,
          check: () =>
            parts.placement.otherHost({ ...toMove(vm, snapshots), running }, { hostId: target.id, poolId }, inFlight()),
          onQueued(limit, value) {
            const [host, direction] =
              limit === 'maxOutgoing' ? [parts.hostName(vm.hostId), 'outgoing'] : [target.name, 'incoming']
            task.log(`Queued: ${host} has reached its limit of ${value} ${direction} migration${value > 1 ? 's' : ''}`)
            task.setQueued(true)
          },
        })
        task.setQueued(false)
      }

      let hasBegun = false
      const run = async (task: TaskControl) => {
        const ended = new AbortController()
        let hasArrived = false
        try {
          for (const line of [whyNotLive, reason, target.because]) if (line !== undefined) task.log(line)
          await awaitSlot(task)
          await refuseChanged(vm, snapshotIds, mode)
          const afterwards = await noteOrigin(vm, target, isEvacuation)
          const signal = AbortSignal.any([task.signal, ended.signal])
          const bandwidth = await bandwidthOf(core, wanted.bandwidthMiBPerSecond, signal)
          const limit = mode === 'live' || plan.transfers.length > 0 ? describeLimit(bandwidth) : undefined
          if (limit !== undefined) task.log(limit)
          hasBegun = true
          await runMove(context, parts, plan, { vm, target, task, bandwidth, postCopy: wanted.postCopy === true })
          hasArrived = true
          await afterwards().catch(error =>
            core.log.warn({ err: error, vm: vm.name }, 'a VM still counts as evacuated'),
          )
        } finally {
          ended.abort()
          await ticket.release(hasArrived)
        }
      }
      const verbs = verbsOf(mode, start)
      const title = `Migrate ${vm.name} to ${target.name}`
      const task = await context.task('vm.migrate', title, vm, by, run, { verbs, volumeIds }).catch(async error => {
        await ticket.release()
        throw error
      })
      void core.tasks
        .wait(task.id)
        .then(ended => (hasBegun && mode === 'restart' ? restartUnlessMigrated(context, vm.id, ended, by) : undefined))
        .catch(error => core.log.error({ err: error, vm: vm.name }, 'a VM was not restarted after a failed migration'))
      return { task, hostName: target.name, hasBegun: () => hasBegun }
    },
  }
}
