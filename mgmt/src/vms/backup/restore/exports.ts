import type { ExportProblems, ExportRequest } from '../../../backups/repository.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { type BackupContext, messageOf, noteDamage } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'

/** An export is named like the AppArmor profile of the VM that it is for, which may open no other. */
const PREFIX = 'libvirt-'

export type Exported = BackupRef & Pick<ExportRequest, 'sinceId' | 'bytesPerSecond' | 'salvage' | 'isCopied'>

/** Serves the disks of a backup for a VM, and returns the NBD socket. */
export async function startExport(
  context: BackupContext,
  vmId: string,
  { targetId, backupId, sinceId, bytesPerSecond, salvage, isCopied }: Exported,
  { signal }: Pick<TaskContext, 'signal'>,
): Promise<string> {
  const repositories = context.repositories()
  const { repository } = await repositories.open(targetId)
  const request = { id: PREFIX + vmId, backupId, sinceId, bytesPerSecond, salvage, isCopied }
  return await repositories.engine.startExport(repository, request, { signal })
}

/** Why reads from the export of a VM have failed. Damage is recorded for the target, too. */
export async function problemsOfExport(
  context: BackupContext,
  vmId: string,
  backup: BackupRef,
): Promise<ExportProblems> {
  const repositories = context.repositories()
  const problems = await repositories.engine.exportProblems(PREFIX + vmId)
  if (problems.isDamaged) await noteDamage(context, backup, problems.damagedPacks)
  return problems
}

/** qemu-img learns no more from an NBD server than that a read has failed. `withExport` adds the reason. */
export const explainUnreadable = (number: number, task: TaskContext) => (cause: unknown) => {
  if (task.signal.aborted || !/error while reading/.test(messageOf(cause))) throw cause
  throw new UnreadableDisk('verification_failed', `Disk ${number} of the backup cannot be read.`, { cause })
}

class UnreadableDisk extends ApiError {}

function withReason(error: UnreadableDisk, { lastError }: ExportProblems): ApiError {
  const isDamaged = lastError?.failure === 'damaged'
  const reason = isDamaged
    ? 'The backup is damaged. Choose another one, or restore only what is readable.'
    : (lastError?.message ?? 'Check that the target responds, then verify it.')
  const code = isDamaged || lastError === undefined ? 'verification_failed' : 'unavailable'
  return new ApiError(code, `${error.message} ${reason}`, { cause: error.cause })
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
    return await use(await startExport(context, vmId, { ...backup, isCopied: true }, task))
  } catch (error) {
    const problems = await problemsOfExport(context, vmId, backup)
    throw error instanceof UnreadableDisk ? withReason(error, problems) : error
  } finally {
    await stopExport(context, vmId)
  }
}

/** The VMs that have one. */
export const exportedVms = async (context: BackupContext): Promise<string[]> =>
  (await context.repositories().engine.exports()).flatMap(id => (id.startsWith(PREFIX) ? id.slice(PREFIX.length) : []))
