import { setTimeout as delay } from 'node:timers/promises'
import { backupBehindVmRecord } from '../../../backups/backup.kind.ts'
import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { assertOwn } from '../../../core/store/own.ts'
import { forEachDisk } from '../../../core/tasks/for-each-disk.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import { CANCELLED, type TaskContext, type TaskControl } from '../../../core/tasks/task-engine.ts'
import { disksOf } from '../../context/vm.disks.ts'
import { RESTORING } from '../../context/vm.locks.ts'
import { startVm } from '../../power/start.ts'
import type { StoredVm } from '../../vm.store.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'
import { problemsOfExport, startExport, stopExport } from './exports.ts'
import { defineNewVm, type NewVm } from './new-vm.ts'
import { createVolumes } from './volumes.ts'

/** Instant start: a VM runs on overlays of a backup, while that is copied into them. */

const RETRY_MS = 10_000
const STARTING = 'Starting the VM from the backup'

export const linksOf = ({ core }: BackupContext) => openRecords(core.store, backupBehindVmRecord)

/** Copies their exports into the disks of a VM. A repeated call continues. */
export async function pullDisks(context: BackupContext, vm: StoredVm, task: TaskContext): Promise<void> {
  const { driver, observer, tools } = context
  const sizes = vm.config.disks.map(({ volumeId }) => tools.storage.describeVolume(volumeId)?.sizeBytes ?? 0)
  // A read from an export has failed, and nothing else resumes a VM that a task has locked.
  if ((await observer.refresh(vm.id))?.pausedFor && (await context.whyNotHere(vm.id)) === undefined)
    await driver.act(vm.id, 'resume')
  const disks = (await disksOf(context, vm)).map((disk, at) => ({ ...disk, sizeBytes: sizes[at] ?? 0 }))
  await forEachDisk(disks, task, (disk, part) => driver.backups.pull(vm.id, disk, part))
}

/** The guest has written to the disks, so this does not give up. Only a user ends it. */
async function pullAll(context: BackupContext, vm: StoredVm, backup: BackupRef, task: TaskContext): Promise<void> {
  task.log('Copying the disks')
  for (let reason = ''; ;) {
    // The VM may have failed over.
    assertOwn(context.core, context.require(vm.id))
    try {
      await startExport(context, vm.id, backup, task)
      await pullDisks(context, vm, task)
      await linksOf(context).delete(vm.id)
      context.core.tasks.setHold(vm.id, RESTORING, false)
      return
    } catch (error) {
      task.signal.throwIfAborted()
      if (messageOf(error) !== reason) {
        const { lastError } = await problemsOfExport(context, vm.id, backup)
        task.log(`The copy was interrupted, and will continue. ${lastError?.message ?? messageOf(error)}`)
      }
      // The first time, the guest may merely have shut down.
      if (reason !== '') await delay(RETRY_MS, undefined, { signal: task.signal })
      reason = messageOf(error)
    }
  }
}

/** Ends the export after `run`, unless the service is stopping: the guest then continues to read from it. */
async function thenEndExport(context: BackupContext, vmId: string, task: TaskContext, run: () => Promise<void>) {
  try {
    await run()
  } catch (error) {
    if (task.signal.aborted && task.signal.reason !== CANCELLED) throw error
    if (context.records.find(vmId)?.phase === 'ready' && context.observer.get(vmId) !== undefined) {
      await context.driver.act(vmId, 'stop')
      await context.observer.refresh(vmId)
      task.log('The VM is off, and keeps what it has written. Start it to continue the restore, or delete it.')
    }
    await stopExport(context, vmId)
    throw error
  }
  await stopExport(context, vmId)
}

export function checkInstant({ disks }: NewVm, { salvage }: VmRestore): void {
  if (salvage) {
    const message = 'Instant start needs an intact backup. Restore what is readable first, and start the VM afterwards.'
    throw new ApiError('invalid_request', message, { details: { field: 'salvage' } })
  }
  if (disks.some(({ pool }) => !pool?.isSuitable)) {
    const message = 'Instant start needs a pool that stores files. Choose another, and move the disks afterwards.'
    throw new ApiError('invalid_request', message, { details: { field: 'poolId' } })
  }
}

/** Completes a VM that has only its record. */
export async function startInstantly(context: BackupContext, backup: BackupRef, plan: NewVm, task: TaskContext) {
  const { id } = plan.record
  await thenEndExport(context, id, task, async () => {
    await stopExport(context, id)
    const socket = await startExport(context, id, backup, task)
    await createVolumes(context, context.require(id), plan.disks, undefined, task)
    await context.driver.backups.link(await disksOf(context, await defineNewVm(context, plan)), socket)
    await linksOf(context).put(id, { targetId: backup.targetId, backupId: backup.backupId })
    context.core.tasks.setHold(id, RESTORING, true)
    // Before the guest writes: an interrupted creation is undone.
    const vm = await context.records.update(id, { phase: 'ready' })
    task.log(STARTING)
    await startVm(context, id, { reason: 'user', from: { socket }, isDefined: true })
    await pullAll(context, vm, backup, task)
  })
}

/** Continues after a cancellation, or a restart of the service or the host. */
export async function continueRestore(
  context: BackupContext,
  vm: StoredVm,
  by: Requestor,
  { starts }: { starts: boolean },
): Promise<Task> {
  const run = (task: TaskControl) =>
    thenEndExport(context, vm.id, task, async () => {
      const backup = (await linksOf(context).get(vm.id))?.value
      if (backup === undefined) return
      if (starts) {
        task.log(STARTING)
        const socket = await startExport(context, vm.id, backup, task)
        await startVm(context, vm.id, { reason: 'user', from: { socket } })
      }
      await pullAll(context, vm, backup, task)
    })
  return await context.task('vm.restore', `Continue the restore of ${vm.name}`, vm, by, run, {
    verbs: [starts ? 'start' : 'background'],
  })
}
