import { arrivalRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmBackups } from '../backup/index.ts'
import { AWAITING_REPAIR } from '../context/vm.locks.ts'
import { REPAIR_RETRY_MS, repairInTask } from '../context/vm.tasks.ts'
import { finishDelete, undoCreate } from '../lifecycle/vm.create.ts'
import { changeJournal } from '../lifecycle/vm.defining.ts'
import { adjust } from '../lifecycle/vm.edit.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'

type Context = VmBasics & Pick<VmContext, 'own' | 'forget' | 'task' | 'reconcile' | 'learn' | 'edit' | 'finishArrival'>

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
 * The one repair of interrupted operations, whether the service has restarted, the VM has come from a failed host, or an
 * operation could not undo itself. Each VM is repaired on its own, again and again until that succeeds.
 */
export interface Repairs {
  /**
   * Finds the VMs with an operation during which the last service ended, and holds those whose disks it was switching.
   * Call it before any access to VMs. The returned function needs the hypervisor, and resolves when each repair has been
   * attempted once.
   */
  prepare(): Promise<() => Promise<unknown>>
  /** Holds and repairs a VM if a switch of its disks is recorded. No task may still be working on that switch. */
  request(id: string): Promise<void>
}

export function createRepairs(
  context: Context,
  snapshots: Pick<SnapshotService, 'interruptedVms' | 'repair'>,
  backups: Pick<VmBackups, 'interruptedVms' | 'repair'>,
): Repairs {
  const { core, records } = context
  const interruptedVms = async () => [...(await backups.interruptedVms()), ...snapshots.interruptedVms()]
  const worker = core.workers.addKeyed('vm-repairs', {
    title: 'Repairing VMs after an interrupted operation',
    maxRetryMs: REPAIR_RETRY_MS,
    mayHang: true,
    async run(id, { signal }) {
      const holder = core.tasks.holder(id)
      if (holder !== undefined) await core.tasks.wait(holder.id, signal)
      await finishLifecycle(context, id, signal)
      const isArriving = context.own(id) !== undefined && (await openRecords(core.store, arrivalRecord).has(id))
      // The arrival installs the firmware state from before the operation, which the repair may have to replace.
      if (isArriving) await context.edit(id, [], 'it is arriving from a failed host', () => context.finishArrival(id))
      await backups.repair(id)
      await snapshots.repair(id, signal, isArriving)
      core.tasks.setHold(id, AWAITING_REPAIR, false)
      // The repair may have given it other files. A missing resource is reported when it starts.
      await context.learn(id).catch(() => {})
      if (context.own(id) !== undefined) core.events.resource('vms', id, 'updated')
      await finishChange(context, id, signal)
    },
  })

  return {
    async prepare() {
      const held = await interruptedVms()
      for (const id of held) core.tasks.setHold(id, AWAITING_REPAIR, true)
      const incomplete = [...records.all()].filter(vm => core.owns(vm) && vm.phase !== 'ready').map(({ id }) => id)
      const ids = new Set([...incomplete, ...held, ...(await changeJournal(core).ids())])
      return () => Promise.allSettled([...ids].map(id => worker.run(id)))
    },
    async request(id) {
      if (!(await interruptedVms()).includes(id)) return
      core.tasks.setHold(id, AWAITING_REPAIR, true)
      worker.wake(id)
    },
  }
}
