import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { VmContext } from '../vm.context.ts'

const definingRecord = defineRecord({ key: 'settings/defining-vm-', schema: z.strictObject({}), scope: 'host' })

/**
 * Runs a change of a VM's record and definition. It is recorded first: when the service ends in between, the next one
 * updates the definition from the record.
 */
export async function notingChange<T>({ hostStore }: Core, id: string, run: () => Promise<T>): Promise<T> {
  const journal = openRecords(hostStore, definingRecord)
  await journal.put(id, {})
  try {
    return await run()
  } finally {
    await journal.delete(id)
  }
}

/** Completes the changes during which the service ended. `adjust` applies them to a running VM as far as possible. */
export async function finishChanges(context: VmContext, adjust: (id: string) => Promise<void>): Promise<void> {
  const { core, records, driver, tools, observer } = context
  const journal = openRecords(core.hostStore, definingRecord)
  for (const id of await journal.ids()) {
    const vm = records.find(id)
    try {
      if (vm?.phase === 'ready' && core.owns(vm)) {
        await driver.define(await tools.specOf(vm))
        await observer.refresh(vm.id)
        await adjust(vm.id)
      }
      await journal.delete(id)
    } catch (error) {
      core.log.error({ err: error, vm: vm?.name }, 'a change that was interrupted could not be finished')
    }
  }
}
