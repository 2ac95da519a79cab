import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmBackups } from '../backup/index.ts'
import { AWAITING_REPAIR } from '../context/vm.locks.ts'
import { REPAIR_RETRY_MS, repairInTask } from '../context/vm.tasks.ts'
import { finishDelete, undoCreate } from '../lifecycle/vm.create.ts'
import { changeJournal } from '../lifecycle/vm.defining.ts'
import { adjust } from '../lifecycle/vm.edit.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'

type Context = VmBasics & Pick<VmContext, 'own' | 'forget' | 'task' | 'reconcile' | 'learn'>

/** Removes a VM whose creation was interrupted, or completes its deletion. */
async function finishLifecycle(context: Context, id: string, signal: AbortSignal): Promise<void> {
  const vm = context.own(id)
  if (vm === undefined || vm.phase === 'ready') return
  const isCreating = vm.phase === 'creating'
  const title = `${isCreating ? 'Undo the interrupted creation of' : 'Finish deleting'} ${vm.name}`
  const run = (task: TaskContext) => (isCreating ? undoCreate(context, id, task) : finishDelete(context, vm, task))
  await repairInTask(context, vm, { title, signal }, run)
}

/** Updates the definition of a VM from its record, and the running VM as far as possible. */
async function finishChange(context: Context, id: string, signal: AbortSignal): Promise<void> {
  const journal = changeJournal(context.core)
  if (!(await journal.has(id))) return
  await context.reconcile(id, 'an interrupted change of its settings is being finished', signal, async vm => {
    if (vm.phase !== 'ready') return
    await context.driver.define(await context.tools.specOf(vm))
    if ((await context.observer.refresh(id))?.live) await adjust(context, vm)
  })
  await journal.delete(id)
}

/**
 * Finds the VMs with an operation during which the last service ended, and holds those whose disks it was switching.
 * Call it before any access to VMs. The returned function needs the hypervisor, and resolves when each repair has been
 * attempted once. Each VM is repaired on its own, again and again until that succeeds.
 */
export async function prepareRepairs(
  context: Context,
  snapshots: Pick<SnapshotService, 'interruptedVms' | 'repair'>,
  backups: Pick<VmBackups, 'interruptedVms' | 'repair'>,
): Promise<() => Promise<unknown>> {
  const { core, records } = context
  const held = [...snapshots.interruptedVms(), ...(await backups.interruptedVms())]
  for (const id of held) core.tasks.setHold(id, AWAITING_REPAIR, true)
  const incomplete = [...records.all()].filter(vm => core.owns(vm) && vm.phase !== 'ready').map(({ id }) => id)
  const ids = new Set([...incomplete, ...held, ...(await changeJournal(core).ids())])
  const worker = core.workers.addKeyed('vm-repairs', {
    title: 'Repairing VMs after an interrupted operation',
    maxRetryMs: REPAIR_RETRY_MS,
    mayHang: true,
    async run(id, { signal }) {
      await finishLifecycle(context, id, signal)
      await backups.repair(id)
      await snapshots.repair(id, signal)
      core.tasks.setHold(id, AWAITING_REPAIR, false)
      // The repair may have given it other files. A missing resource is reported when it starts.
      await context.learn(id).catch(() => {})
      if (context.own(id) !== undefined) core.events.resource('vms', id, 'updated')
      await finishChange(context, id, signal)
    },
  })
  return () => Promise.allSettled([...ids].map(id => worker.run(id)))
}
