import { heldSizeOf } from '../../model/resource-pools/held-size.rules.ts'
import { switchFiles } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { withRunningHardware } from '../restrictions/saved-memory.ts'
import type { StoredVm } from '../vm.store.ts'
import { devicesOf } from './saved-settings.rules.ts'
import { chainIn, isOn, redefineVm, type SnapshotContext, sameFile, type Work } from './snapshot.context.ts'
import { removeUnused, switchedOf, toNext } from './snapshot.files.ts'
import type { Move } from './snapshot.kind.ts'
import type { SnapshotCreate } from './snapshot.schema.ts'
import { shrinkSnapshots } from './snapshot.shrink.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** The snapshot that a VM is based on now, according to its files, whichever tool changed them. */
export async function currentSnapshot({ snapshots, storage }: SnapshotContext, vm: StoredVm): Promise<string | null> {
  const frozen = new Map(snapshots.ofVm(vm.id).flatMap(({ id, config }) => config.disks.map(d => [d.file.path, id])))
  if (frozen.size === 0) return null
  for (const { volumeId } of remainingDisks(vm.config)) {
    const { path } = await storage.volumeForVm(volumeId)
    const [current, ...below] = chainIn(await storage.layers.list(volumeId, { paths: [path] }), path)
    const nearest = below.find(path => frozen.has(path))
    if (current !== undefined && nearest !== undefined) return frozen.get(nearest) ?? null
  }
  return null
}

/**
 * Takes a snapshot: the current files are frozen, and the VM switches to new, empty overlays. The volumes point to the
 * overlays, for every version of the service, before the VM writes to them; until then, both have the same content.
 */
export async function takeSnapshot(
  context: SnapshotContext,
  vm: StoredVm,
  wanted: SnapshotCreate & {
    scheduled?: boolean
    scheduleId?: string | undefined
    forClones?: boolean
    beforeVirtio?: boolean
    undoesRevert?: boolean
  },
  task: Work,
): Promise<StoredSnapshot> {
  const { vms, snapshots, storage } = context
  const observed = await vms.observer.refresh(vm.id)
  const moves: Move[] = []
  for (const { volumeId } of remainingDisks(vm.config)) {
    await storage.layers.checkDepth(volumeId)
    if (!isOn(observed)) await storage.layers.ensurePermanentName(volumeId)
    const { path, format } = await storage.volumeForVm(volumeId)
    moves.push({ volumeId, file: { path, format }, next: await storage.layers.nextFile(volumeId) })
  }
  const memory = wanted.memory && isOn(observed)
  const heldSize = memory && heldSizeOf(vm.config, observed?.live)
  try {
    using _hold = switchFiles(vms.core, vm.id)
    const snapshot = await snapshots.create({
      name: 'snapshot',
      phase: 'creating',
      hostId: vm.hostId,
      config: {
        vmId: vm.id,
        title: wanted.name,
        description: wanted.description,
        parentId: await currentSnapshot(context, vm),
        memory,
        scheduled: wanted.scheduled ?? false,
        ...(wanted.scheduleId && { scheduleId: wanted.scheduleId }),
        ...(wanted.forClones && { forClones: true }),
        ...(wanted.beforeVirtio && { beforeVirtio: true }),
        ...(wanted.expiresAt && { expiresAt: wanted.expiresAt }),
        ...(wanted.undoesRevert && { undoesRevert: true }),
        // The memory can only be loaded under the name that the hypervisor knows.
        vmName: observed?.name ?? vm.name,
        vm: memory && observed?.live ? withRunningHardware(vm.config, observed.live) : vm.config,
        ...(heldSize && { heldSize }),
        ...((memory || devicesOf(vm.config) > 0) && { takenOn: vm.hostId }),
        disks: moves.map(({ volumeId, file }) => ({ volumeId, file })),
        take: moves,
      },
    })
    try {
      await freeze(context, snapshot, moves, { memory, quiesce: wanted.quiesce, isOn: isOn(observed) }, task)
    } catch (error) {
      task.log('Failed; rolling back')
      const now = await vms.observer.refresh(vm.id)
      const switched = await switchedOf(context, moves, (now?.live ?? now?.hardware)?.disks ?? [])
      if (switched.length === 0) await undoTake(context, snapshot)
      if (switched.length === 0 || switched.length < moves.length) throw error
    }
    const taken = await completeTake(context, snapshot)
    await shrinkSnapshots(context, vm.id, task)
    return taken
  } catch (error) {
    await context.requestRepair(vm.id)
    throw error
  } finally {
    await vms.observer
      .refresh(vm.id)
      .then(() => vms.learn(vm.id))
      .catch(() => {})
  }
}

async function freeze(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  moves: readonly Move[],
  how: { memory: boolean; quiesce: boolean; isOn: boolean },
  task: Work,
): Promise<void> {
  const { vms, storage } = context
  const { vmId } = snapshot.config
  for (const { volumeId, file, next } of moves) await storage.layers.add(volumeId, file, next)
  // Saved memory includes the firmware state, but clones and reverts without memory cannot read it there.
  await vms.driver.saveFirmware(vmId, context.firmware.filesOf(snapshot.id))
  await context.firmware.replicate(vmId, snapshot)
  task.signal.throwIfAborted()
  await storage.layers.useAll(toNext(moves))
  if (!how.isOn) return await redefineVm(context, vms.require(vmId))
  task.log(how.memory ? 'Saving memory and disks' : 'Saving the disks')
  await vms.driver.switchDisks(vmId, new Map(moves.map(({ file, next }) => [file.path, next.path])), {
    memoryPath: how.memory ? context.memoryPath(snapshot) : undefined,
    // A memory snapshot includes unflushed writes, and libvirt refuses to combine it with quiescing.
    quiesce: how.quiesce && !how.memory,
    signal: task.signal,
  })
}

const completeTake = async ({ snapshots }: SnapshotContext, { id }: StoredSnapshot) =>
  await snapshots.update(id, ({ config: { take: _, ...config } }) => ({ phase: 'ready', config }))

async function hasEnded({ driver, core }: SnapshotContext['vms'], vmId: string): Promise<boolean> {
  try {
    await driver.endSnapshot(vmId)
    return true
  } catch (error) {
    core.log.warn({ err: error, vm: vmId }, 'an interrupted snapshot may still be in progress')
    return false
  }
}

/** The moves whose volume is in one of their two files. Earlier versions took further snapshots before the repair. */
async function unsettledOf({ storage }: SnapshotContext, moves: readonly Move[]): Promise<Move[]> {
  const unsettled: Move[] = []
  for (const move of moves) {
    const current = await storage.volumeForVm(move.volumeId)
    if (sameFile(current, move.file) || sameFile(current, move.next)) unsettled.push(move)
  }
  return unsettled
}

/** For a snapshot whose overlays the guest has never written to. */
async function undoTake(context: SnapshotContext, { id, config }: StoredSnapshot, keepsOverlays = false) {
  const { storage, snapshots } = context
  const { vmId, take: moves = [] } = config
  await storage.layers.useAll(await unsettledOf(context, moves))
  if (!keepsOverlays) for (const { volumeId, next } of moves) await removeUnused(context, volumeId, [next])
  await storage.layers.removeState(id)
  await snapshots.delete(id)
  await context.firmware.replicate(vmId)
}

/**
 * Completes or undoes an interrupted snapshot, on whichever host has the VM now. Only a running guest proves which files
 * it writes to. Without one, overlays that the volumes point to may have data, and are kept.
 */
export async function recoverTake(context: SnapshotContext, snapshot: StoredSnapshot, task: Work): Promise<void> {
  const { vms, storage, snapshots } = context
  const { vmId, memory, take: moves = [] } = snapshot.config
  // libvirt continues the operation even if its client was killed.
  const isOver = !isOn(await vms.driver.get(vmId)) || (await hasEnded(vms, vmId))
  // Later reads of the observer must not mistake the old files for the current ones.
  const observed = await vms.observer.refresh(vmId)
  const switched = await switchedOf(context, moves, observed?.live?.disks)

  if (switched.length === moves.length) {
    await storage.layers.useAll(toNext(await unsettledOf(context, moves)))
    if (!isOn(observed)) await redefineVm(context, vms.require(vmId))
    if (memory && !(isOn(observed) && (await storage.layers.hasState(snapshot.id, 'memory')))) {
      task.log('The snapshot is kept without its memory, which may be incomplete')
      await context.note(snapshot.id, { memory: false, heldSize: undefined })
      await storage.layers.removeState(snapshot.id, ['memory'])
    }
    return void (await completeTake(context, snapshot))
  }

  task.log('The snapshot was not taken. The VM keeps its current state')
  // If libvirt still completes the snapshot, the guest continues in the overlays, and the volumes follow it.
  if (switched.length === 0) return await undoTake(context, snapshot, !isOver)
  // Earlier versions switched one disk at a time. The guest may have written to all of them since, so they are merged.
  if (!isOn(observed)) await redefineVm(context, vms.require(vmId))
  for (const { volumeId, next } of moves) await removeUnused(context, volumeId, [next])
  await snapshots.update(snapshot.id, ({ config: { take: _, ...config } }) => ({ phase: 'deleting', config }))
}
