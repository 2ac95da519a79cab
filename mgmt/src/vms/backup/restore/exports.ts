import { setTimeout as delay } from 'node:timers/promises'
import { failureOf } from '../../../backups/engine/failure.rules.ts'
import type { ExportRequest } from '../../../backups/repository.port.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { BackupContext } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'

/** An export is named like the AppArmor profile of the VM that it is for, which may open no other. */
const PREFIX = 'libvirt-'
const BUSY_MS = 15_000

type Exported = BackupRef & Pick<ExportRequest, 'sinceId' | 'bytesPerSecond'>

/** Serves the disks of a backup for a VM, and returns the NBD socket. */
export async function startExport(
  context: BackupContext,
  vmId: string,
  { targetId, backupId, sinceId, bytesPerSecond }: Exported,
  { signal, log }: Pick<TaskContext, 'signal' | 'log'>,
): Promise<string> {
  const repositories = context.repositories()
  const { repository } = await repositories.open(targetId)
  const request = { id: PREFIX + vmId, backupId, sinceId, bytesPerSecond }
  for (let attempt = 1; ; attempt++) {
    try {
      return await repositories.engine.startExport(repository, request, { signal })
    } catch (error) {
      if (failureOf(error) !== 'busy') throw error
      if (attempt === 1) log('Waiting for the verification or cleanup of the target. Cancel that task to continue now.')
      await delay(BUSY_MS, undefined, { signal })
    }
  }
}

export async function stopExport(context: BackupContext, vmId: string): Promise<void> {
  await context.repositories().engine.stopExport(PREFIX + vmId)
}

export async function withExport<T>(
  context: BackupContext,
  vmId: string,
  backup: Exported,
  task: Pick<TaskContext, 'signal' | 'log'>,
  use: (socket: string) => Promise<T>,
): Promise<T> {
  // One that was left would serve another backup.
  await stopExport(context, vmId)
  try {
    return await use(await startExport(context, vmId, backup, task))
  } finally {
    await stopExport(context, vmId)
  }
}

/** The VMs that have one. */
export const exportedVms = async (context: BackupContext): Promise<string[]> =>
  (await context.repositories().engine.exports()).flatMap(id => (id.startsWith(PREFIX) ? id.slice(PREFIX.length) : []))
