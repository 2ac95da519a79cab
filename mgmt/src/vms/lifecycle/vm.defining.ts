import type { Core } from '../../core/api/ports.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { VmContext } from '../vm.context.ts'

const PREFIX = `${kindPrefix('settings')}defining-vm-`

/**
 * Runs a change of a VM's record and definition. It is recorded first: when the service ends in between, the next one
 * updates the definition from the record.
 */
export async function notingChange<T>({ hostStore }: Core, id: string, run: () => Promise<T>): Promise<T> {
  const key = `${PREFIX}${id}`
  await hostStore.commit([{ op: 'put', key, value: {} }])
  try {
    return await run()
  } finally {
    await hostStore.commit([{ op: 'delete', key }])
  }
}

/** Completes the changes during which the service ended. `adjust` applies them to a running VM as far as possible. */
export async function finishChanges(context: VmContext, adjust: (id: string) => Promise<void>): Promise<void> {
  const { core, records, driver, tools, observer } = context
  for (const { key } of (await core.hostStore.list(PREFIX)).entries) {
    const vm = records.find(key.slice(PREFIX.length))
    try {
      if (vm?.phase === 'ready' && core.owns(vm)) {
        await driver.define(await tools.specOf(vm))
        await observer.refresh(vm.id)
        await adjust(vm.id)
      }
      await core.hostStore.commit([{ op: 'delete', key }])
    } catch (error) {
      core.log.error({ err: error, vm: vm?.name }, 'a change that was interrupted could not be finished')
    }
  }
}
