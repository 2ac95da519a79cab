import type { Core } from '../../core/api/ports.ts'

/** Frees a VM that a backup has locked, for something that cannot wait for hours. */
export async function cancelBackup({ tasks }: Pick<Core, 'tasks'>, vmId: string): Promise<void> {
  const holder = tasks.holder(vmId)
  if (holder?.kind !== 'vm.backup') return
  try {
    tasks.cancel(holder.id)
  } catch {
    // It is ending already.
  }
  await tasks.wait(holder.id)
}
