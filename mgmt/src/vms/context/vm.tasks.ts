import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

export const BY_THE_SERVICE = { name: 'system' }

/** The longest pause between two attempts at a repair. Each attempt is a task that users see. */
export const REPAIR_RETRY_MS = 120_000

/** Runs a repair in a task, and throws the error of that task, so that its worker tries again. */
export async function repairInTask(
  context: Pick<VmContext, 'core' | 'task'>,
  vm: StoredVm,
  { title, signal, cancellable = false }: { title: string; signal: AbortSignal; cancellable?: boolean },
  run: (task: TaskContext) => Promise<void>,
): Promise<void> {
  const task = await context.task('vm.repair', title, vm, BY_THE_SERVICE, run, { verbs: [], cancellable })
  const { error } = await context.core.tasks.wait(task.id, signal)
  if (error !== null) throw new Error(`${title}: ${error.message}`)
}
