import { ApiError } from '../../core/api/errors.ts'
import { BY_THE_SERVICE, REPAIR_RETRY_MS } from '../context/vm.tasks.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import { actOnVm } from './vm.power.ts'
import { rebootJournal } from './vm.reboot.ts'

const TRANSIENT = new Set(['unavailable', 'interrupted', 'locked'])

/** Continues the reboots during which the service ended. Resolves when those of unlocked VMs were attempted once. */
export async function finishReboots(
  context: PowerContext & Pick<VmContext, 'own' | 'view' | 'whyNoVms'>,
): Promise<void> {
  const { core } = context
  const journal = rebootJournal(core)
  const worker = core.workers.addKeyed('vm-reboots', {
    title: 'Finishing interrupted reboots',
    maxRetryMs: REPAIR_RETRY_MS,
    async run(id, { signal, again }) {
      if (!(await journal.has(id))) return
      if (core.tasks.isLocked(id)) return await core.tasks.whenFree(id, signal, () => again(0))
      // The VM may have been migrated to another host, which starts it.
      const vm = context.own(id)
      const state = vm && context.view(vm).state
      // The task writes the note again, and removes it.
      if (vm && state?.power === 'running' && state.restartRequired)
        return await actOnVm(context, vm, 'reboot', BY_THE_SERVICE)
      if (vm && state?.power === 'off' && context.whyNoVms(vm.hostId) === undefined) {
        const error = await actOnVm(context, vm, 'start', BY_THE_SERVICE).then(
          async task => (await core.tasks.wait(task.id, signal)).error,
          refusal => (refusal instanceof ApiError ? refusal : Promise.reject(refusal)),
        )
        if (error !== null && TRANSIENT.has(error.code)) throw new Error(error.message)
        // Any other failure needs a user: the VM must not start by itself days later.
        if (error !== null) core.log.warn({ vm: vm.name, reason: error.message }, 'a reboot could not be finished')
      }
      await journal.delete(id)
    },
  })
  // After a boot of the host, VMs are off for another reason.
  if (await context.driver.isAutostartDue()) for (const id of await journal.ids()) await journal.delete(id)
  const ids = await journal.ids()
  for (const id of ids) worker.wake(id)
  await Promise.allSettled(ids.filter(id => !core.tasks.isLocked(id)).map(id => worker.run(id)))
}
