import { switchFiles } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { heldSizeOf } from '../resource-pools/held-size.rules.ts'
import { recordsHeldSizes } from '../resource-pools/held-sizes.ts'
import { withRunningHardware } from '../restrictions/saved-memory.ts'
import type { StoredVm } from '../vm.store.ts'
import { chainIn, isOn, redefineVm, type SnapshotContext, type Work } from './snapshot.context.ts'
import type { Move } from './snapshot.kind.ts'
import type { SnapshotCreate } from './snapshot.schema.ts'
import { shrinkSnapshots } from './snapshot.shrink.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** The snapshot that a VM is based on now, according to its files, whichever tool changed them. */
export async function currentSnapshot({ snapshots, storage }: SnapshotContext, vm: StoredVm): Promise<string | null> {
  const frozen = new Map(snapshots.ofVm(vm.id).flatMap(({ id, config }) => config.disks.map(d => [d.file.path, id])))
  if (frozen.size === 0) return null
  for (const { volumeId } of remainingDisks(vm.config)) {
    const [current, ...below] = chainIn(await storage.layers.list(volumeId), (await storage.volumeForVm(volumeId)).path)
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
  wanted: SnapshotCreate & { scheduled?: boolean; forClones?: boolean; beforeVirtio?: boolean },
  task: Work,
): Promise<StoredSnapshot> {
  const { vms, snapshots, storage } = context
  const observed = await vms.observer.refresh(vm.id)
  const moves: Move[] = []
  for (const { volumeId } of remainingDisks(vm.config)) {
    if (!isOn(observed)) await storage.layers.ensurePermanentName(volumeId)
    const { path, format } = await storage.volumeForVm(volumeId)
    moves.push({ volumeId, file: { path, format }, next: await storage.layers.nextFile(volumeId) })
  }
  const memory = wanted.memory && isOn(observed)
  const heldSize = memory && recordsHeldSizes(vms.core) && heldSizeOf(vm.config, observed?.live)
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
        ...(wanted.forClones && { forClones: true }),
        ...(wanted.beforeVirtio && { beforeVirtio: true }),
        // The memory can only be loaded under the name that the hypervisor knows.
        vmName: observed?.name ?? vm.name,
        vm: memory && observed?.live ? withRunningHardware(vm.config, observed.live) : vm.config,
        ...(heldSize && { heldSize }),
        disks: moves.map(({ volumeId, file }) => ({ volumeId, file })),
        take: moves,
      },
    })
    try {
      await freeze(context, snapshot, moves, { memory, quiesce: wanted.quiesce, isOn: isOn(observed) }, task)
    } catch (error) {
      task.log('Failed; rolling back')
      if (!(await undoOrCompleteTake(context, snapshot))) throw error
    }
    const taken = await completeTake(context, snapshot)
    await shrinkSnapshots(context, vm.id, task)
    return taken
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
  // A memory snapshot includes the firmware state.
  if (!how.memory) await vms.driver.saveFirmware(vmId, context.firmwareFiles(snapshot))
  task.signal.throwIfAborted()
  for (const { volumeId, next } of moves) await storage.layers.use(volumeId, next)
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

/**
 * Completes an interrupted snapshot, and returns whether it exists. When the VM is defined with the old files, nothing
 * was written to the new ones, and they are deleted. Otherwise it continued in them, possibly by a version that only
 * knows the volumes' references.
 */
async function undoOrCompleteTake(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  { wasKilled = false } = {},
): Promise<boolean> {
  const { vms, storage, snapshots } = context
  const { vmId, take: moves = [] } = snapshot.config
  // libvirt continues the operation even if its client was killed.
  const isOver = !wasKilled || (await hasEnded(vms, vmId))
  // Later reads of the observer must not mistake the old files for the current ones.
  const observed = await vms.observer.refresh(vmId)
  const paths = (observed?.live ?? observed?.hardware)?.disks.map(disk => disk.path) ?? []
  if (!moves.some(({ file }) => paths.includes(file.path))) {
    for (const { volumeId, file, next } of moves) {
      await storage.layers.add(volumeId, file, next)
      await storage.layers.use(volumeId, next)
    }
    return true
  }
  for (const { volumeId, file, next } of moves) {
    await storage.layers.use(volumeId, file)
    // If libvirt still completes the snapshot, the guest continues in `next`, and the volume is updated to match.
    if (isOver || !isOn(observed)) await storage.layers.remove(volumeId, next)
  }
  await storage.layers.removeState(snapshot.id)
  await snapshots.delete(snapshot.id)
  return false
}

/** To be called after a restart that interrupted a snapshot. */
export async function recoverTake(context: SnapshotContext, snapshot: StoredSnapshot): Promise<void> {
  if (await undoOrCompleteTake(context, snapshot, { wasKilled: true })) await completeTake(context, snapshot)
}
