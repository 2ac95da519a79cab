import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { ComingVm, MovingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { SentVolume } from '../../storage/migration/move.port.ts'
import { isOff } from '../power/vm.power.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Arrival, arrivalStore } from './arrival.store.ts'
import type { Arrivals } from './arrivals.ts'
import { packFirmware } from './firmware.ts'
import { type HandOver, volumesOf } from './hand-over.ts'
import { needsSameCpu, whyBoundToHost, whyNotWhileRunning, whyShared } from './migration.rules.ts'
import type { VmMigrate } from './migration.schema.ts'
import type { Sending } from './sending.ts'
import { shutDownToMove, startUnlessMoved } from './shutdown.ts'
import type { SnapshotStates } from './snapshot-states.ts'

/** Time for the other host to define and start the VM. After that, it does so when it can. */
const ARRIVED_MS = 120_000
const POLL_MS = 100

type Target = Awaited<ReturnType<PlacementPort['otherHost']>>

const idOf = ({ id }: { id: string }) => id

/** What placement has to know about a VM. */
export const toMove = (vm: StoredVm, snapshots: readonly StoredSnapshot[]): MovingVm => ({
  id: vm.id,
  name: vm.name,
  hostId: vm.hostId,
  config: vm.config,
  snapshots: snapshots.map(({ config }) => ({ config: config.vm, volumeIds: config.disks.map(disk => disk.volumeId) })),
})

export interface Departures {
  /** Moves a VM to another host. Throws `illegal_state` with the reason when it cannot move. */
  migrate(record: StoredVm, wanted: Partial<VmMigrate>, by: Requestor): Promise<{ task: Task; hostName: string }>
  /** VMs that are being moved: their new hosts do not count them yet. */
  coming(): readonly ComingVm[]
}

export function createDepartures(
  context: VmContext,
  parts: {
    placement: Pick<PlacementPort, 'otherHost'>
    schedules: Pick<ScheduleService, 'get' | 'forget'>
    snapshotsOf(vmId: string): StoredSnapshot[]
    states: Pick<SnapshotStates, 'pack'>
    hostName(hostId: string): string
    arrivals: Pick<Arrivals, 'settle'>
    sending: Pick<Sending, 'send' | 'sendImages'>
    handOver: HandOver
    shutdownMs?: number | undefined
  },
): Departures {
  const { core, records, driver, tools } = context
  const store = arrivalStore(core.store)
  const coming = new Set<ComingVm>()

  const until = async (isOver: () => boolean | Promise<boolean>, ms: number): Promise<boolean> => {
    for (const end = performance.now() + ms; !(await isOver()); ) {
      if (performance.now() > end) return false
      await delay(POLL_MS)
    }
    return true
  }

  /** Throws when a VM cannot leave, whatever the other hosts offer. */
  const refuseBound = (vm: StoredVm) => {
    const snapshots = parts.snapshotsOf(vm.id)
    const reason = whyBoundToHost(vm.config, snapshots) ?? whyShared(vm, snapshots, records.all())
    if (reason !== undefined) throw new ApiError('illegal_state', `"${vm.name}" stays where it is: ${reason}`)
  }

  /**
   * Copies disks that only this host has. `sent` gets the new configuration of those that are then on the other host; of a
   * running VM, these are empty until it moves.
   */
  const copyDisks = async (
    { vmId, isLive, target }: { vmId: string; isLive: boolean; target: Target },
    poolId: string,
    task: TaskContext,
    sent: Map<string, SentVolume>,
  ) => {
    const { copied, isItsPool, id: hostId } = target
    for (const id of copied) {
      const { name, path } = await tools.storage.volumeForVm(id)
      if (isItsPool) {
        await tools.storage.endMoves(id)
        const enlarge = isLive ? (sizeBytes: number) => driver.growDisk(vmId, path, sizeBytes) : undefined
        sent.set(id, await tools.storage.sendVolume(id, { hostId, poolId, enlarge }, task))
        continue
      }
      task.log(`Copying "${name}"`)
      await tools.storage.moveVolume(id, { poolId }, task)
    }
  }

  /** After a failed move. A volume that has moved nevertheless no longer belongs to this host, and is refused here. */
  const abandonCopies = async (volumeIds: readonly string[]) => {
    for (const id of volumeIds)
      await tools.storage
        .abandonSent(id)
        .catch(error => core.log.warn({ err: error, volume: id }, 'the copy of a volume stays on another host'))
  }

  /** Selects the other host. A VM that cannot move while it runs is shut down, if that is allowed. */
  const chooseWay = async (
    record: StoredVm,
    {
      live,
      shutDown,
      ...to
    }: { hostId?: string | undefined; poolId?: string | undefined; live: boolean; shutDown: boolean },
  ): Promise<{ target: Target; isLive: boolean; whyNotLive?: string }> => {
    const vm = toMove(record, parts.snapshotsOf(record.id))
    const choose = (running?: MovingVm['running']) => parts.placement.otherHost({ ...vm, running }, to, [...coming])
    const refuse = (reason: string) =>
      new ApiError('illegal_state', `"${record.name}" cannot move while it runs: ${reason}`)
    if (!live) return { target: await choose(), isLive: false }
    try {
      const hardware = context.observer.get(record.id)?.live
      const volumeIds = volumesOf(record, parts.snapshotsOf(record.id))
      const reason = hardware
        ? (whyNotWhileRunning(hardware) ?? (await tools.storage.whyNotOnTwoHosts(volumeIds, to.poolId)))
        : 'it is off'
      if (!hardware || reason !== undefined) throw refuse(`${reason}.`)
      return { target: await choose({ needsSameCpu: needsSameCpu(hardware) }), isLive: true }
    } catch (error) {
      if (!shutDown || !(error instanceof ApiError) || error.code !== 'illegal_state') throw error
      return { target: await choose(), isLive: false, whyNotLive: error.message }
    }
  }

  /** What the other host needs besides the records of the VM and its volumes, whether the VM is running or not. */
  const pack = async (record: StoredVm, sent: ReadonlyMap<string, SentVolume>) => {
    const { id, hostId } = record
    // Completes the previous move: until then, the VM has no firmware here that could be taken along.
    await parts.arrivals.settle(id)
    for (const volumeId of volumesOf(record, parts.snapshotsOf(id)))
      if (!sent.has(volumeId)) await tools.storage.endMoves(volumeId)
    // The records name the files of its disks; its definition is no longer needed.
    await tools.noteFiles(record)
    await tools.layouts.save(id)
    const schedule = (await parts.schedules.get(id)).view.config
    const snapshots = parts.snapshotsOf(id).map(snapshot => snapshot.id)
    await parts.states.pack(id, snapshots)
    const left = { ...(schedule && { schedule }), ...(snapshots.length > 0 && { snapshots }) }
    return { hostId, from: parts.hostName(hostId), start: false, left }
  }

  /** Deletes what is only of use on the host of a VM. The other host stores it from the records. */
  const cleanUp = async ({ id, hostId }: StoredVm, { snapshots = [] }: NonNullable<Arrival['left']>) => {
    for (const each of snapshots) await tools.storage.layers.removeState(each)
    await parts.schedules.forget(id)
    await until(() => records.find(id)?.hostId !== hostId, ARRIVED_MS)
    context.forget(id)
  }

  /** Hands a VM that is off to another host. After that, cancelling the task only ends the waiting. */
  const leave = async (
    record: StoredVm,
    target: { id: string; name: string; start: boolean; sent: ReadonlyMap<string, SentVolume> },
    task: TaskContext,
  ): Promise<void> => {
    const { id } = record
    const packed = await pack(record, target.sent)
    const firmware = await packFirmware({ driver, layers: tools.storage.layers }, id)
    const own = { ...packed, left: { ...packed.left, ...firmware } }
    task.signal.throwIfAborted()
    // Copying may have taken hours, and other tools start VMs too.
    if (!isOff(await context.observer.refresh(id)))
      throw new ApiError('illegal_state', 'The VM was started in the meantime. Try again.')
    // If this service ends now, the next one defines the VM again: no host keeps a definition of a VM that belongs to
    // another.
    const revision = await store.put(id, own)
    try {
      await driver.undefine(id)
      await parts.handOver(record, { ...own, hostId: target.id, start: target.start }, { revision, sent: target.sent })
    } catch (error) {
      // The host that has it now defines it. Without a response from the cluster, that is left to the next start.
      await parts.arrivals
        .settle(id)
        .catch(cause => core.log.warn({ err: cause, vm: record.name }, 'it is not defined yet'))
      throw error
    }
    await cleanUp(record, own.left)
    const isOver = async () => task.signal.aborted || (await store.get(id)) === undefined
    if (!(await until(isOver, ARRIVED_MS)))
      task.log(`${target.name} has not ${target.start ? 'started' : 'defined'} it yet, and does so when it responds`)
  }

  /** Moves a running VM to another host. Its guest notices nothing. */
  const leaveRunning = async (
    record: StoredVm,
    { id: sentTo, name, sent }: { id: string; name: string; sent: ReadonlyMap<string, SentVolume> },
    task: TaskContext,
  ) => {
    const own = await pack(record, sent)
    const copies = sent.size > 0 && { copies: Object.fromEntries(sent) }
    task.signal.throwIfAborted()
    task.log(`Sending its memory${copies ? ' and its disks' : ''} while it runs`)
    await parts.sending.send(record, { ...own, sentTo, ...copies }, task)
    task.log(`It runs on ${name} now`)
    await driver.undefine(record.id)
    await cleanUp(record, own.left)
  }

  return {
    coming: () => [...coming],
    async migrate(record, { hostId, poolId, live = false, start = false, shutDown = false, reason }, by) {
      const { id, name, config } = record
      const isOn = context.powerOf(record) === 'running'
      const verb = isOn && live ? 'migrateRunning' : isOn && shutDown ? 'shutdown' : 'migrate'
      context.assertCan(verb, record)
      refuseBound(record)
      const snapshots = parts.snapshotsOf(id)
      const way = await chooseWay(record, { hostId, poolId, live: isOn && live, shutDown })
      const { target } = way
      const isShutDown = isOn && !way.isLive && shutDown
      const volumeIds = volumesOf(record, snapshots)
      let wasAsked = false
      const run = async (task: TaskContext) => {
        if (way.whyNotLive !== undefined) task.log(way.whyNotLive)
        if (reason !== undefined) task.log(reason)
        task.log(target.because)
        // The VM may have changed while a host was selected. One VM on two hosts would destroy its disks.
        const isSame =
          records.find(id)?.revision === record.revision &&
          isDeepStrictEqual(parts.snapshotsOf(id).map(idOf), snapshots.map(idOf))
        const observed = await context.observer.refresh(id)
        const isAsExpected = isShutDown || (way.isLive ? observed?.power === 'running' : isOff(observed))
        if (!isSame || !isAsExpected)
          throw new ApiError('illegal_state', 'The VM was started or changed in the meantime. Try again.')
        refuseBound(record)
        const sent = new Map<string, SentVolume>()
        if (isShutDown) {
          wasAsked = true
          await shutDownToMove(context, id, task, parts.shutdownMs)
        }
        try {
          if (target.needsImages) {
            task.log('Copying the image in its CD drive')
            await parts.sending.sendImages(record, target.id, task.signal)
          }
          if (poolId !== undefined) await copyDisks({ vmId: id, isLive: way.isLive, target }, poolId, task, sent)
          if (way.isLive) await leaveRunning(record, { ...target, sent }, task)
          else await leave(record, { ...target, sent, start: start || isShutDown }, task)
        } catch (error) {
          if (target.isItsPool) await abandonCopies(target.copied)
          throw error
        }
        if (sent.size > 0) await tools.storage.finishMoves().catch(() => {})
      }
      const title = `Move ${name} to ${target.name}`
      const task = await context.task('vm.migrate', title, record, by, run, { volumeIds })
      const arriving = { hostId: target.id, cpus: config.cpus, memoryMiB: config.memoryMiB }
      coming.add(arriving)
      void core.tasks
        .wait(task.id)
        .finally(() => coming.delete(arriving))
        .then(ended => (wasAsked ? startUnlessMoved(context, id, ended, by) : undefined))
        .catch(error => core.log.error({ err: error, vm: name }, 'a VM that was to move does not run again'))
      return { task, hostName: target.name }
    },
  }
}
