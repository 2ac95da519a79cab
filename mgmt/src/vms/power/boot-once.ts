import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { RESTORING } from '../context/vm.locks.ts'
import type { PowerContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { BOOT_SOURCES, whyNoBootFrom } from './boot-once.rules.ts'
import type { BootSource } from './boot-once.schema.ts'
import { startVm } from './start.ts'
import { checkStart } from './start-check.ts'
import { notingReboot } from './vm.reboot.ts'

/** Starts a VM so that it boots from `source` once, after stopping it if it is running (ADR 195). */
export async function bootOnce(context: PowerContext, vm: StoredVm, source: BootSource, by: Requestor): Promise<Task> {
  const { core, driver, observer } = context
  const { id, config } = vm
  const live = observer.get(id)?.live
  const verb = live ? 'reset' : 'start'
  context.assertCan(verb, vm)
  const hasMedium = config.cdromImageId !== null
  const refusal = core.tasks.hasHold(id, RESTORING)
    ? 'Wait until its restore is complete'
    : whyNoBootFrom(source, { hasMedium, nics: config.nics })
  if (refusal !== undefined) throw new ApiError('illegal_state', `${refusal}.`)
  const start = { reason: live ? 'reboot' : 'user', from: { source } } as const
  await checkStart(context, vm, start)

  const boot = async (task: TaskContext) => {
    if (!live) return await startVm(context, id, start)
    context.shuttingDown.delete(id)
    await notingReboot(context, id, task, async () => {
      await driver.act(id, 'stop')
      await observer.refresh(id)
      await startVm(context, id, start)
    })
  }
  const run = (task: TaskContext) => boot(task).finally(() => observer.refresh(id).catch(() => {}))
  return await context.task(`vm.${verb}`, `Boot ${vm.name} from ${BOOT_SOURCES[source]}`, vm, by, run, {
    verbs: live ? ['reset', 'stop', 'start'] : [verb],
  })
}
