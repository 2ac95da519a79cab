import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmAction } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'

const rebootRecord = defineRecord({ key: 'settings/rebooting-vm-', schema: z.strictObject({}), scope: 'host' })

/** Records that a VM is shut down only temporarily, so that the next service starts it again when this one ends. */
export const rebootNote = ({ core: { hostStore } }: Pick<VmContext, 'core'>, id: string) => ({
  write: async () => void (await openRecords(hostStore, rebootRecord).put(id, {})),
  remove: async () => void (await openRecords(hostStore, rebootRecord).delete(id)),
})

/**
 * Runs a reboot that needs the service between the shutdown and the start. It is recorded first: when the service ends
 * in between, the next one continues it.
 */
export async function notingReboot(
  context: VmContext,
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

/** Continues the reboots during which the service ended. `act` resolves when the action has begun. */
export async function finishReboots(
  { core, driver, records, view }: VmContext,
  act: (vm: StoredVm, action: VmAction) => Promise<{ id: string }>,
): Promise<void> {
  // After a boot of the host, VMs are off for another reason.
  const isOld = await driver.isAutostartDue()
  const journal = openRecords(core.hostStore, rebootRecord)
  for (const id of await journal.ids()) {
    const known = records.find(id)
    // It may have moved to another host, which starts it.
    const vm = known && core.owns(known) ? known : undefined
    const state = isOld || vm === undefined ? undefined : view(vm).state
    try {
      if (vm !== undefined && state?.power === 'running' && state.restartRequired) {
        // This records it again.
        await act(vm, 'reboot')
        continue
      }
      if (vm !== undefined && state?.power === 'off') await core.tasks.wait((await act(vm, 'start')).id)
    } catch (error) {
      core.log.error({ err: error, vm: vm?.name }, 'a reboot that was interrupted could not be finished')
    }
    await journal.delete(id)
  }
}
