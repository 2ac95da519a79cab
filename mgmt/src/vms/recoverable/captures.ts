import { ApiError } from '../../core/api/errors.ts'
import { YIELDED } from '../../core/tasks/locks.ts'
import { prepareVolumes } from '../backup/back-up.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { checkpointStore } from '../backup/checkpoint.store.ts'
import { manifestOf } from '../backup/contents.ts'
import { poolTracking } from '../backup/pool-tracking.ts'
import { whileFrozen } from '../backup/quiesce.ts'
import { packFirmware } from '../context/firmware.ts'
import { disksOf, type VolumeDisk } from '../context/vm.disks.ts'
import { NOT_IMPORTED, NOT_RESTORED, RESTORING, STREAMING } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { refuseElsewhere } from '../power/start-check.ts'
import type { StoredVm } from '../vm.store.ts'
import type { CaptureRequest, VmCapture, VmCaptures } from './recoverable.port.ts'

async function refuseIncomplete(context: BackupContext, vm: StoredVm): Promise<void> {
  const { core, observer } = context
  if (core.tasks.hasHold(vm.id, RESTORING)) throw new ApiError('illegal_state', NOT_RESTORED)
  if (core.tasks.hasHold(vm.id, STREAMING)) throw new ApiError('illegal_state', NOT_IMPORTED)
  // Its firmware state may not have arrived yet.
  if ((await migrationStore(core).get(vm.id)) !== undefined) throw YIELDED
  await refuseElsewhere(context, vm.id)
  if (observer.get(vm.id) === undefined)
    throw new ApiError('illegal_state', 'The VM is not defined on its host. Start it once.')
}

async function pruneCheckpoints(
  context: BackupContext,
  vm: StoredVm,
  disks: readonly VolumeDisk[],
  snapshotted = disks,
): Promise<void> {
  const all = await checkpointStore(context.core).of(vm.id)
  const names = all.filter(each => each.generationId === vm.config.generationId).map(({ name }) => name)
  // On a shared disk, no image lock would keep this host from writing to a volume that another one has taken over.
  if ((await context.whyNotHere(vm.id)) !== undefined) return
  await context.driver.backups.keepCheckpoints(vm.id, disks, names)
  for (const { volumeId } of snapshotted) await context.tools.storage.tracking.keep(volumeId, names)
}

async function capture(context: BackupContext, vm: StoredVm, request: CaptureRequest): Promise<VmCapture> {
  const { core, driver } = context
  const { disks, checkpoint, since, snapshots, quiesce, signal } = request
  const log = (message: string) => core.log.debug({ vm: vm.name }, message)
  const { prepare, sourcesOf, carried } = poolTracking(
    context.tools.storage.tracking,
    snapshots === 'none' ? [] : disks,
    { checkpoint, since, compares: snapshots === 'compare' },
    { log, signal },
  )
  const around = async (capture: () => Promise<void>) => {
    if (!quiesce || context.powerOf(vm) !== 'running') await capture()
    else await whileFrozen(context, vm.id, capture, { log })
  }
  const how = { isFrequent: true, isEncrypted: await context.tools.storage.isAnyEncrypted(disks) }
  const captured = await driver.backups.capture(vm.id, disks, { checkpoint, since, around, prepare, ...how })
  return { signal: captured.signal, verify: captured.verify, sources: await sourcesOf(captured), carried }
}

export function createCaptures(context: BackupContext): VmCaptures {
  const { core, driver, tools } = context
  return {
    refuseIncomplete: vm => refuseIncomplete(context, vm),
    prepareVolumes: vm => prepareVolumes(context, vm, remainingDisks(vm.config)),
    disksOf: vm => disksOf(context, vm),
    changesSince: (...what) => driver.backups.changesSince(...what),
    capture: (...what) => capture(context, ...what),
    release: vmId => driver.backups.release(vmId).catch(() => context.releaseLater(vmId)),
    checkpoints: checkpointStore(core),
    prune: (...what) => pruneCheckpoints(context, ...what),
    manifestOf: (...what) => manifestOf(context, ...what),
    firmwareVersion: vmId => driver.firmwareVersion(vmId),
    packFirmware: (...ids) => packFirmware({ driver, layers: tools.storage.layers }, ...ids),
  }
}
