import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import { isTracked } from '../../backups/engine/source.rules.ts'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { formatSize } from '../../core/lib/size.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmDisk } from '../../model/vms/device-config.schema.ts'
import { AUDIT_MS, checkpointName } from '../../storage/tracking/checkpoint.rules.ts'
import { diskOf } from '../context/vm.disks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { refuseElsewhere } from '../power/start-check.ts'
import { isOff } from '../power/vm.power.ts'
import type { StoredVm } from '../vm.store.ts'
import { type BackupContext, messageOf } from './backup.context.ts'
import type { Consistency, VmBackupRequest, VmBackupResult } from './backup.port.ts'
import { checkpointStore } from './checkpoint.store.ts'
import { filesToBackUp } from './contents.ts'
import { poolTracking } from './pool-tracking.ts'
import { whileFrozen } from './quiesce.ts'

/** The checks of a start: a backup of an outdated file would look like a good one. */
export async function prepareVolumes(
  { tools, observer }: BackupContext,
  vm: StoredVm,
  disks: readonly VmDisk[],
): Promise<void> {
  const { storage } = tools
  await tools.noteFiles(vm)
  const observed = observer.get(vm.id)
  for (const { id, volumeId } of disks) {
    if (observed?.live?.disks.some(disk => disk.id === id)) continue
    await storage.layers.connect(volumeId)
    const named = observed?.hardware.disks.find(disk => disk.id === id)
    await storage.refuseIncomplete(volumeId, named)
    tools.refuseFrozen(volumeId, (await storage.volumeForVm(volumeId)).path)
  }
}

/** Backs up a VM, in a task that has locked it. */
export async function backUp(
  context: BackupContext,
  vm: StoredVm,
  { targetId, labels, excludedDiskIds = [], quiesce, bytesPerSecond }: VmBackupRequest,
  task: TaskContext,
): Promise<VmBackupResult> {
  const { core, observer } = context
  const { backups: driver } = context.driver
  const { generationId } = vm.config
  const checkpoints = checkpointStore(core)
  const repositories = context.repositories()
  const { repository, repositoryId } = await repositories.open(targetId)
  await refuseElsewhere(context, vm.id)
  await context.finishArrival(vm.id)
  const { included = [], excluded = [] } = Object.groupBy(remainingDisks(vm.config), ({ id }) =>
    excludedDiskIds.includes(id) ? 'excluded' : 'included',
  )
  for (const { id } of excluded) task.log(`The job excludes ${diskName(id)}`)
  await prepareVolumes(context, vm, included)
  const disks = await Promise.all(included.map(disk => diskOf(context, disk)))
  const current = async () => (await checkpoints.of(vm.id)).filter(each => each.generationId === generationId)
  const since = (await current()).find(({ id }) => id === repositoryId)
  const audit = since !== undefined && Math.abs(Date.now() - Date.parse(since.auditedAt)) > AUDIT_MS
  const checkpoint = checkpointName(newId())
  const { tracking } = context.tools.storage
  const { prepare, sourcesOf, carried } = poolTracking(tracking, disks, { checkpoint, since }, task)

  let consistency: Consistency = 'offline'
  const around = async (capture: () => Promise<void>) => {
    consistency = 'crash'
    if (!quiesce || context.powerOf(vm) !== 'running') await capture()
    else if (await whileFrozen(context, vm.id, capture, task)) consistency = 'quiesced'
  }
  try {
    task.signal.throwIfAborted()
    const isEncrypted = await context.tools.storage.isAnyEncrypted(disks)
    const capture = await driver.capture(vm.id, disks, { checkpoint, since, isEncrypted, prepare, around })
    const { signal, verify } = capture
    const time = new Date().toISOString()
    // Before the pools compare their snapshots, so that the firmware state is that of the capture.
    const files = await filesToBackUp(context, vm, capture.sources)
    const sources = await sourcesOf(capture)
    for (const source of sources)
      task.log(`Reading ${isTracked(source) && !audit ? 'the changed' : 'all'} blocks of ${source.name}`)
    const request = {
      subject: vm.id,
      time,
      audit,
      bytesPerSecond,
      parentId: since?.backupId,
      labels: {
        ...labels,
        name: vm.name,
        vmCreatedAt: vm.createdAt,
        consistency,
        ...(vm.projectId && { project: vm.projectId }),
        ...(excluded.length > 0 && { excludedDisks: String(excluded.length) }),
      },
      disks: sources,
      files,
      afterRead: verify,
    }
    const operation = { log: task.log, progress: task.progress, signal: AbortSignal.any([task.signal, signal]) }
    const result = await repositories.engine.backup(repository, request, operation).catch(async cause => {
      operation.signal.throwIfAborted()
      if (consistency === 'offline' || !isOff(await observer.refresh(vm.id))) throw cause
      throw new ApiError('unavailable', 'The VM stopped during the backup. Run it again.', { cause })
    })
    task.log(`Read ${formatSize(result.readBytes)}, and added ${formatSize(result.backup.addedBytes)} to the target`)
    const sizes = Object.fromEntries(sources.map(({ name, sizeBytes }) => [name, sizeBytes]))
    const auditedAt = since && !audit && sources.some(isTracked) ? since.auditedAt : time
    await checkpoints
      .add(vm.id, {
        id: repositoryId,
        name: checkpoint,
        backupId: result.backup.id,
        generationId,
        sizes,
        carried,
        auditedAt,
      })
      .catch(error => task.log(`The next backup will read these blocks again: ${messageOf(error)}`))
    return { ...result, consistency }
  } finally {
    await driver.release(vm.id).catch(() => context.releaseLater(vm.id))
    const names = (await current()).map(({ name }) => name)
    // An excluded disk may have been tracked before. Its pool may be offline, which must not fail the backup.
    const reachable = await Promise.all(excluded.map(disk => diskOf(context, disk).catch(() => [])))
    const all = [...disks, ...reachable.flat()]
    // On a shared disk, no image lock would keep this host from writing to a volume that another one has taken over.
    if ((await context.whyNotHere(vm.id)) === undefined)
      await driver
        .keepCheckpoints(vm.id, all, names)
        .catch(error => core.log.warn({ err: error, vm: vm.name }, 'unused bitmaps remain until the next backup'))
    for (const { volumeId } of all)
      await tracking
        .keep(volumeId, names)
        .catch(error => core.log.warn({ err: error, vm: vm.name }, 'unused snapshots remain until the next backup'))
  }
}
