import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { binKind } from '../../storage/bin/bin.kind.ts'
import { REPAIR_RETRY_MS, repairInTask } from '../context/vm.tasks.ts'
import { emptyIfNotFound } from '../lifecycle/vm.original.ts'
import { expiredSnapshots } from '../schedule/schedule.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import type { UsableSettings } from './saved-settings.rules.ts'
import { savedSettings } from './saved-settings.ts'
import {
  checkMemoryLoss,
  checkSpaceForOneMore,
  checkTake,
  refuseBase,
  refuseOneMore,
  requireSpaceForMerge,
} from './snapshot.checks.ts'
import { createSnapshotContext, type SnapshotContext, type SnapshotPorts, type Work } from './snapshot.context.ts'
import { deleteSnapshot } from './snapshot.delete.ts'
import { checkExpiry, startExpiry } from './snapshot.expiry.ts'
import { removeUnused } from './snapshot.files.ts'
import type { SnapshotConfig } from './snapshot.kind.ts'
import { type MovedSnapshots, movingSnapshots } from './snapshot.moving.ts'
import { checkRevert, recoverRevert, revertTo } from './snapshot.revert.ts'
import { planSaving } from './snapshot.save.ts'
import type { Snapshot, SnapshotCreate, SnapshotOfVm, SnapshotRevert, SnapshotUpdate } from './snapshot.schema.ts'
import { createSnapshotSizes, type SnapshotSizes } from './snapshot.sizes.ts'
import type { SnapshotRecords, StoredSnapshot } from './snapshot.store.ts'
import { currentSnapshot, recoverTake, takeSnapshot } from './snapshot.take.ts'
import { startUpkeep } from './snapshot.upkeep.ts'
import { viewerOf } from './snapshot.view.ts'

/** Use cases of snapshots. All throw `ApiError` for what the user can correct. */
export interface SnapshotService {
  list(vmId: string): Promise<{ snapshots: Snapshot[]; currentId: string | null }>
  /** The snapshots, on all hosts, whose names contain the text, ignoring case. */
  named(part: string): SnapshotOfVm[]
  readonly sizes: Pick<SnapshotSizes, 'of' | 'stale'>
  take(vmId: string, wanted: SnapshotCreate, by: Requestor): Promise<Task>
  update(vmId: string, id: string, change: SnapshotUpdate): Promise<Snapshot>
  revert(vmId: string, id: string, how: SnapshotRevert, by: Requestor): Promise<Task>
  /** Throws what `remove` would. */
  checkRemoval(vmId: string, id: string): Promise<unknown>
  remove(vmId: string, id: string, by: Requestor): Promise<Task>
  /** The content of a snapshot. Throws `illegal_state` for one that is not complete. */
  stateOf(vmId: string, id: string): SnapshotConfig
  /** Its settings without what is no longer available. Throws like `stateOf`. */
  settingsOf(vmId: string, id: string): Promise<UsableSettings>
  /** Provides its firmware state on this host. False when there is none. */
  fetchFirmware(vmId: string, id: string): Promise<boolean>
  /** The snapshot that a template is based on: nothing was written since. */
  templateSnapshot(vm: StoredVm): Promise<string | undefined>
  /** Takes one for clones as a part of their task, and keeps or deletes it at the end. */
  takeForClones(vm: StoredVm, name: string, task: Work): Promise<string>
  keepForClones(id: string): Promise<void>
  deleteForClones(id: string, task: Work): Promise<void>
  /** Takes one as a part of the switch to VirtIO. */
  takeBeforeVirtio(vm: StoredVm, task: Work): Promise<void>
  /** Throws when no snapshot of this VM can be taken now. */
  refuseTake(vm: StoredVm): void
  /** Takes one as a part of another task, and deletes older ones taken in this way. */
  takeScheduled(vm: StoredVm, how: { keep: number; quiesce: boolean; scheduleId?: string }, task: Work): Promise<void>
  /** Prepares the commit that gives the snapshots of a VM to its entry in the recycle bin, or back. */
  moving(fromId: string, toId: string, isAvailable?: (volumeId: string) => Promise<boolean>): Promise<MovedSnapshots>
  /** Removes all snapshots of a VM, or of such an entry, without merging them. It is idempotent. */
  forget(vmId: string): Promise<void>
  /** The VMs with an operation during which the service was killed, except merges: a VM can be started before these. */
  interruptedVms(): string[]
  /** Completes or undoes these operations of one VM. `isArriving`: it has not run since its last host failed. */
  repair(vmId: string, signal: AbortSignal, isArriving: boolean): Promise<void>
  /** Continues merges in the background, because they may take hours. */
  finishMerges(vmId: string): void
  /** Starts the background work. */
  start(): void
}

export function createSnapshotService(
  vms: SnapshotContext['vms'],
  snapshots: SnapshotRecords,
  ports: SnapshotPorts,
): SnapshotService {
  const { storage } = ports
  const context = createSnapshotContext(vms, snapshots, ports)

  const sizes = createSnapshotSizes(context)

  const find = (vmId: string, id: string): StoredSnapshot => {
    const snapshot = snapshots.find(id)
    if (snapshot?.config.vmId !== vmId) throw notFound('snapshot', id)
    return snapshot
  }
  const findReady = (vmId: string, id: string): StoredSnapshot => {
    const snapshot = find(vmId, id)
    if (snapshot.phase !== 'ready') throw new ApiError('illegal_state', 'This snapshot is incomplete. Choose another.')
    return snapshot
  }
  /** An operation of another host is completed by that host. */
  const ownOf = (vmId: string) => snapshots.ofVm(vmId).filter(vms.core.owns)
  const isInterrupted = ({ phase, config }: StoredSnapshot) =>
    vms.records.find(config.vmId) === undefined
      ? storage.bin.all().every(({ id }) => id !== config.vmId)
      : phase === 'creating' || config.revert !== undefined
  const isMerging = ({ phase }: StoredSnapshot) => phase === 'deleting'
  const isLeftByClones = ({ phase, config }: StoredSnapshot) => phase === 'ready' && config.forClones === true
  const vmsWith = (isWanted: (snapshot: StoredSnapshot) => boolean) =>
    [...snapshots.all()].filter(each => vms.core.owns(each) && isWanted(each)).map(({ config }) => config.vmId)

  const take = async (vm: StoredVm, wanted: Parameters<typeof takeSnapshot>[2], task: Work) => {
    task.log(`Taking the snapshot "${wanted.name}"`)
    return await takeSnapshot(context, vm, wanted, task)
  }

  const forget = async (vmId: string) => {
    const all = snapshots.ofVm(vmId)
    for (const snapshot of all) {
      await storage.layers.removeState(snapshot.id)
      await snapshots.delete(snapshot.id, undefined, { ofAnyHost: true })
    }
    await context.firmware.replicate(vmId)
    const named = all.flatMap(({ config: { disks, take = [] } }) => [
      ...disks,
      ...take.map(({ volumeId, next }) => ({ volumeId, file: next })),
    ])
    for (const volumeId of new Set(named.map(disk => disk.volumeId))) {
      const files = named.filter(disk => disk.volumeId === volumeId).map(disk => disk.file)
      // Deleting a volume also deletes its files.
      await removeUnused(context, volumeId, files).catch(emptyIfNotFound)
    }
  }

  vms.hooks.deletion.push(forget)

  /** Completes the unfinished operation on a snapshot, if there still is one. */
  const finish = async (id: string, signal: AbortSignal, isArriving = false) => {
    const snapshot = snapshots.find(id)
    if (snapshot === undefined || !vms.core.owns(snapshot)) return
    const vm = vms.records.find(snapshot.config.vmId)
    if (vm === undefined && (await readKind(vms.core.store, binKind).has(snapshot.config.vmId))) return
    // A version that does not know snapshots deleted the VM.
    if (vm === undefined) return await forget(snapshot.config.vmId)
    const title = `Finish the ${snapshot.config.revert ? 'revert to' : 'snapshot'} "${snapshot.config.title}" of ${vm.name}`
    await repairInTask(vms, vm, { title, signal, cancellable: isMerging(snapshot) }, async task => {
      if (isMerging(snapshot)) return await deleteSnapshot(context, id, task)
      // A host that returns may not know yet that it has lost the VM. It cannot commit, and so touches no file.
      const current = await context.note(id, {})
      if (current.phase === 'creating') await recoverTake(context, current, task)
      else await recoverRevert(context, current, isArriving, task)
    })
  }

  /** A snapshot that was taken for clones before the service was killed is deleted, unless a clone depends on it. */
  const deleteUnlessCloned = async (snapshot: StoredSnapshot) => {
    try {
      await refuseBase(context, snapshot)
      await snapshots.update(snapshot.id, { phase: 'deleting' })
    } catch (error) {
      // The clone may be an incomplete one, whose removal is still to come.
      const isFinal = [...vms.records.all()].every(vm => vm.phase === 'ready' || !vms.core.owns(vm))
      if (!(error instanceof ApiError && error.code === 'in_use' && isFinal)) throw error
      await context.note(snapshot.id, { forClones: undefined })
    }
  }

  const merger = vms.core.workers.addKeyed('snapshot-merges', {
    title: 'Finishing the deletion of snapshots',
    maxRetryMs: REPAIR_RETRY_MS,
    mayHang: true,
    async run(vmId, { signal }) {
      if (ownOf(vmId).some(isLeftByClones))
        await vms.reconcile(vmId, 'a snapshot for clones is being checked', signal, async () => {
          for (const snapshot of ownOf(vmId).filter(isLeftByClones)) await deleteUnlessCloned(snapshot)
        })
      for (const { id } of ownOf(vmId).filter(isMerging))
        await vms.core.tasks.whenFree(vmId, signal, () => finish(id, signal))
    },
  })

  async function checkRemoval(vmId: string, id: string) {
    const vm = vms.require(vmId)
    const snapshot = find(vmId, id)
    // Deleting a snapshot whose repair keeps failing is the way out of `AWAITING_REPAIR`, which allows this verb.
    const verb = isInterrupted(snapshot) ? 'editHardware' : 'snapshot'
    vms.assertCan(verb, vm)
    await refuseBase(context, snapshot)
    await requireSpaceForMerge(context, snapshot)
    return { vm, snapshot, verb } as const
  }

  return {
    sizes,

    async list(vmId) {
      const vm = vms.require(vmId)
      const records = snapshots.ofVm(vmId)
      return {
        snapshots: await Promise.all(records.map(await viewerOf(context, records))),
        currentId: await currentSnapshot(context, vm),
      }
    },

    named(part) {
      const text = part.toLowerCase()
      return [...snapshots.all()].flatMap(({ id, createdAt, config: { vmId, title, expiresAt } }) => {
        const vm = title.toLowerCase().includes(text) ? vms.records.find(vmId) : undefined
        return vm ? [{ id, name: title, vmId, vmName: vm.name, ...(expiresAt && { expiresAt }), createdAt }] : []
      })
    },

    async take(vmId, wanted, by) {
      const vm = vms.require(vmId)
      checkTake(context, vm, wanted)
      checkExpiry(context, wanted.expiresAt)
      await checkSpaceForOneMore(context, vm)
      if (wanted.memory) await checkMemoryLoss(context, vm)
      const run = async (task: Work) => void (await take(vm, wanted, task))
      return await vms.task('vm.snapshot', `Take a snapshot of ${vm.name}`, vm, by, run, { verbs: ['snapshot'] })
    },

    async update(vmId, id, { name, description, expiresAt }) {
      const { config } = find(vmId, id)
      const hasNewExpiry = expiresAt !== undefined && (expiresAt ?? undefined) !== config.expiresAt
      if (hasNewExpiry) checkExpiry(context, expiresAt)
      // One that undoes a revert becomes an ordinary one when a user gives it a name or an expiry.
      const isAdopted = config.undoesRevert && (hasNewExpiry || (name ?? config.title) !== config.title)
      if (isAdopted) {
        refuseOneMore(context, vmId)
        await checkQuota(vms.core.store, vms.require(vmId), { snapshots: 1 })
      }
      const record = await context.note(id, {
        ...(isAdopted && { undoesRevert: undefined, expiresAt: undefined }),
        ...(hasNewExpiry && { expiresAt: expiresAt ?? undefined }),
        title: name ?? config.title,
        description: description ?? config.description,
        // A snapshot that a user renames is kept.
        scheduled: config.scheduled && (name ?? config.title) === config.title,
      })
      vms.core.events.resource('vms', vmId, 'updated')
      return await (await viewerOf(context, [record]))(record)
    },

    async revert(vmId, id, how, by) {
      const vm = vms.require(vmId)
      vms.assertCan('revert', vm)
      const snapshot = findReady(vmId, id)
      const revert = { snapshot, memory: snapshot.config.memory && !how.withoutMemory, by }
      await checkRevert(context, vm, revert)
      const save = await planSaving(context, vm, revert, how)
      const run = async (task: Work) => {
        // An arrival that is completed later would overwrite the firmware state of the snapshot.
        await vms.finishArrival(vmId)
        await save?.(task)
        await revertTo(context, vms.require(vmId), { ...revert, snapshot: findReady(vmId, id) }, task)
      }
      const title = `Revert ${vm.name} to "${snapshot.config.title}"`
      return await vms.task('vm.revert', title, vm, by, run, { verbs: ['revert'], cancellable: false })
    },

    checkRemoval,
    async remove(vmId, id, by) {
      const { vm, snapshot, verb } = await checkRemoval(vmId, id)
      const title = `Delete the snapshot "${snapshot.config.title}" of ${vm.name}`
      return await vms.task('vm.delete-snapshot', title, vm, by, task => deleteSnapshot(context, id, task), {
        verbs: [verb],
      })
    },

    stateOf: (vmId, id) => findReady(vmId, id).config,
    settingsOf: async (vmId, id) => await savedSettings(context, findReady(vmId, id)),
    fetchFirmware: async (vmId, id) => await context.firmware.fetch(find(vmId, id)),
    async templateSnapshot({ id }) {
      const vm = vms.require(id)
      const snapshot = snapshots.find((vm.config.template && (await currentSnapshot(context, vm))) || '')
      // An older snapshot may date from when the VM could still be started.
      return snapshot !== undefined && snapshot.createdAt >= vm.updatedAt ? snapshot.id : undefined
    },
    async takeForClones(vm, name, task) {
      const wanted = { name: name.slice(0, 100), description: '', memory: false, quiesce: false, forClones: true }
      return (await take(vm, wanted, task)).id
    },
    keepForClones: async id => void (await context.note(id, { forClones: undefined })),
    // The task may have been cancelled; the cleanup is not.
    deleteForClones: async (id, task) =>
      await deleteSnapshot(context, id, { ...task, signal: new AbortController().signal }),

    async takeBeforeVirtio(vm, task) {
      const name = 'Before the switch to VirtIO'
      await take(vm, { name, description: '', memory: false, quiesce: false, beforeVirtio: true }, task)
    },

    refuseTake: vm => checkTake(context, vm),
    async takeScheduled(vm, { keep, quiesce, scheduleId }, task) {
      for (const { volumeId } of vm.config.disks) {
        if ((await storage.layers.space(volumeId)).spareBytes === 0)
          throw new ApiError(
            'no_space',
            'The pool is nearly full, and a snapshot would fill it further. Free up space first.',
          )
      }
      const isRunning = vms.view(vm).state.power === 'running'
      const name = `Scheduled ${new Date().toISOString().slice(0, 16).replace('T', ' ')} UTC`
      const wanted = { name, description: '', memory: false, quiesce: quiesce && isRunning }
      await take(vm, { ...wanted, scheduled: true, scheduleId }, task)
      const taken = snapshots.ofVm(vm.id).filter(({ config }) => config.scheduleId === scheduleId)
      for (const snapshot of expiredSnapshots(taken, keep, Date.now())) {
        try {
          await refuseBase(context, snapshot)
        } catch (error) {
          if (!(error instanceof ApiError) || error.code !== 'in_use') throw error
          // One snapshot that cannot be deleted must not block deleting the others, or fail every run.
          task.log(`"${snapshot.config.title}" stays. ${error.message}`)
          continue
        }
        task.log(`Deleting "${snapshot.config.title}"`)
        await requireSpaceForMerge(context, snapshot)
        await deleteSnapshot(context, snapshot.id, task)
      }
    },

    moving: (...between) => movingSnapshots(context, ...between),
    forget,
    interruptedVms: () => vmsWith(isInterrupted),
    async repair(vmId, signal, isArriving) {
      for (const { id } of ownOf(vmId).filter(isInterrupted)) await finish(id, signal, isArriving)
    },
    finishMerges: vmId => merger.wake(vmId),
    start() {
      for (const id of vmsWith(each => isMerging(each) || isLeftByClones(each))) merger.wake(id)
      startUpkeep(context)
      startExpiry(context)
      sizes.start()
    },
  }
}
