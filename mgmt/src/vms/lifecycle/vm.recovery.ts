import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmContext } from '../vm.context.ts'
import { finishDelete, undoCreate } from './vm.create.ts'

const BY_THE_SERVICE = { name: 'system' }

/**
 * Cleans up the VMs `ids` after a crash: removes incomplete ones and completes deletions, each in a task of its own, so
 * that users can see it. Waits for the tasks; failures are retried on the next start.
 */
export async function repairInterrupted(context: VmContext, ids: readonly string[]): Promise<void> {
  const { records, core } = context
  const tasks = []
  for (const id of ids) {
    const record = records.find(id)
    if (record === undefined || record.phase === 'ready' || core.tasks.holder(id) !== undefined) continue
    const isCreating = record.phase === 'creating'
    const title = `${isCreating ? 'Undo the interrupted creation of' : 'Finish deleting'} ${record.name}`
    const run = (task: TaskContext) =>
      isCreating ? undoCreate(context, record.id, task) : finishDelete(context, record, task)
    tasks.push(await context.task('vm.repair', title, record, BY_THE_SERVICE, run, { cancellable: false }))
  }
  for (const task of tasks) {
    const { status, error } = await core.tasks.wait(task.id)
    if (status !== 'succeeded') core.log.error({ taskId: task.id, error }, 'an interrupted task could not be repaired')
  }
}
