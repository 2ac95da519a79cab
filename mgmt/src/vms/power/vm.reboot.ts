import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmContext } from '../vm.context.ts'

const rebootRecord = defineRecord({ key: 'settings/rebooting-vm-', schema: z.strictObject({}), scope: 'host' })
export const rebootJournal = ({ hostStore }: Pick<Core, 'hostStore'>) => openRecords(hostStore, rebootRecord)

/** Records that a VM is shut down only temporarily, so that the next service starts it again when this one ends. */
export const rebootNote = ({ core }: Pick<VmContext, 'core'>, id: string) => ({
  write: async () => void (await rebootJournal(core).put(id, {})),
  remove: async () => void (await rebootJournal(core).delete(id)),
})

/**
 * Runs a reboot that needs the service between the shutdown and the start. It is recorded first: when the service ends
 * in between, the next one continues it.
 */
export async function notingReboot(
  context: Pick<VmContext, 'core'>,
  id: string,
  { signal }: TaskContext,
  run: () => Promise<void>,
): Promise<void> {
  const note = rebootNote(context, id)
  await note.write()
  try {
    await run()
  } finally {
    const isStopping = signal.aborted && signal.reason !== CANCELLED
    if (!isStopping) await note.remove()
  }
}
