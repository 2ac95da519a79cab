import { type Restarts, restartRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords, type Revised } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { unlessLocked } from '../../core/tasks/when-unlocked.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { startVm } from '../power/start.ts'
import { isOff } from '../power/vm.power.ts'
import type { StoredVm } from '../vm.store.ts'
import { type FailoverContext, isUnavailable, unchanged } from './failover.context.ts'
import { countOn, nextStep, RESTARTS_PER_HOST, recent } from './restart.rules.ts'
import { noteStarted } from './restart.store.ts'

export interface Restarter {
  /** Begins the next step for each of these VMs that is down. */
  check(vms: readonly StoredVm[]): Promise<void>
  /** Whether `check` has to note the beginning or the end of a crash. */
  hasCrashes(): boolean
  /** Leaves the current crash of these VMs to the caller. */
  ignore(vmIds: readonly string[]): void
}

/** Restarts protected VMs whose guest has panicked or whose QEMU has died: a few times here, then on another host. */
export function createRestarter(
  context: FailoverContext,
  migrate: (vm: StoredVm) => Promise<Task>,
  retryMs: number,
): Restarter {
  const { core, observer } = context
  const records = openRecords(core.store, restartRecord)
  const migrations = migrationStore(core)
  /** Crashes from before a VM was protected, and those caused by fencing. */
  const ignored = new Set<string>()
  const { signal } = core.workers

  const put = async (vm: StoredVm, value: Restarts, stored: Revised<Restarts> | undefined) => {
    const steps = [unchanged(context, vm), records.putting(vm.id, value, stored?.revision ?? 0)]
    return (await transact(core.store, steps)) !== undefined
  }

  const restart = async (vm: StoredVm, attempt: number) => {
    const title = `Restart ${vm.name} after a failure`
    const run = async (task: TaskContext) => {
      task.log(`High availability: attempt ${attempt} of ${RESTARTS_PER_HOST} on this host`)
      try {
        if (isOff(await observer.refresh(vm.id))) await startVm(context, vm.id, { reason: 'automatic' })
      } finally {
        await observer.refresh(vm.id)
      }
    }
    const task = await core.tasks.whenFree(vm.id, signal, () =>
      context.task('vm.restart', title, vm, BY_THE_SERVICE, run, { verbs: ['background'] }),
    )
    await core.tasks.wait(task.id, signal)
  }

  /** False when no other host takes the VM. Its new host finds the record, and starts it. */
  const isRelocated = async (vm: StoredVm) => {
    try {
      const task = await unlessLocked(migrate(vm))
      // The next round tries again.
      if (task === undefined) return true
      const { status, error } = await core.tasks.wait(task.id, signal)
      return status === 'succeeded' || error?.code === 'interrupted'
    } catch (error) {
      if (signal.aborted || isUnavailable(error)) throw error
      core.log.warn({ err: error, vm: vm.name }, 'no other host can take a VM that keeps failing')
      return false
    }
  }

  const recover = async (vm: StoredVm) => {
    const { id, hostId } = vm
    const stored = await records.get(id)
    const state = stored?.value.state
    if (state === 'abandoned' || (await migrations.get(id)) !== undefined) return
    await core.tasks.preempt(id, 'vm.backup')
    if ((await context.whyNotHere(id)) !== undefined || core.tasks.isLocked(id)) return
    const observed = await observer.refresh(id)
    if (!isOff(observed) || (state !== 'due' && observed?.power !== 'crashed')) return
    const attempts = recent(stored?.value.attempts ?? [], Date.now())
    const action = nextStep(attempts, hostId)
    if (action === 'restart') {
      const next = [...attempts, { hostId, at: new Date().toISOString() }]
      if (await put(vm, { attempts: next, state: 'due' }, stored)) await restart(vm, countOn(next, hostId))
      return
    }
    if (action === 'relocate' && (!(await put(vm, { attempts, state: 'due' }, stored)) || (await isRelocated(vm))))
      return
    core.log.warn({ vm: vm.name }, 'a protected VM keeps failing, and stays off until it is started manually')
    await put(vm, { attempts, state: 'abandoned' }, await records.get(id))
  }

  const step = async (id: string) => {
    const stored = (await records.get(id))?.value
    const vm = context.own(id)
    if (vm === undefined) return void ignored.delete(id)
    const { config } = vm
    const observed = observer.get(id)
    const isCrashed = observed?.power === 'crashed'
    if (!isCrashed) ignored.delete(id)
    if (!isOff(observed)) return stored && (await noteStarted(core, id))
    const protection = context.protection
    const isProtected = protection.activeGeneration() !== undefined && protection.protectionOf(id)?.protected
    if (isProtected === false || config.template) {
      if (isCrashed) ignored.add(id)
      if (stored !== undefined) await records.delete(id)
      return
    }
    // A watchdog that powers the VM off looks like a crash, and the user has chosen that it stays off.
    const hasFailed = isCrashed && !ignored.has(id) && config.watchdog !== 'poweroff'
    if (isProtected && (hasFailed || stored?.state === 'due')) await recover(vm)
  }

  // A start or a migration takes long, so each VM has its own turns.
  const title = 'Restarting protected VMs that have crashed'
  const worker = core.workers.addKeyed('vm-restarts', { title, retryMs, mayHang: true, run: step })

  return {
    hasCrashes: () => ignored.size > 0 || [...observer.all()].some(({ power }) => power === 'crashed'),

    async check(vms) {
      const crashed = vms.filter(({ id }) => observer.get(id)?.power === 'crashed').map(({ id }) => id)
      const stored = (await records.listReadable()).map(({ id }) => id).filter(context.own)
      for (const id of [...crashed, ...stored, ...ignored]) worker.wake(id)
    },

    ignore(vmIds) {
      for (const id of vmIds) ignored.add(id)
    },
  }
}
