import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { actOnVm, isOff, SHUTDOWN_MS, shutDown } from '../power/vm.power.ts'
import { rebootNote } from '../power/vm.reboot.ts'
import type { VmContext } from '../vm.context.ts'

/**
 * Shuts a VM down so that it can move. It is recorded first that the VM has to run: until another host has it, it is
 * started here again whatever ends the move.
 */
export async function shutDownToMove(context: VmContext, id: string, task: TaskContext, ms?: number): Promise<void> {
  await rebootNote(context, id).write()
  // No other task may change or start it between the shutdown and the move.
  await shutDown(context, id, { ...task, unlock() {} }, ms ?? SHUTDOWN_MS)
}

/** Starts a VM again that was shut down to move and is still here after the task of the move. */
export async function startUnlessMoved(context: VmContext, id: string, moved: Task, by: Requestor): Promise<void> {
  // The next service does it.
  if (moved.error?.code === 'interrupted') return
  const { core, records, observer, shuttingDown } = context
  const note = rebootNote(context, id)
  if (moved.status === 'cancelled' && !isOff(observer.get(id))) {
    // The guest completes a requested shutdown even after the move was cancelled. When a user stops the VM, it stays
    // off.
    shuttingDown.add(id)
    await observer.until(id, isOff, SHUTDOWN_MS, new AbortController().signal)
    if (!shuttingDown.delete(id)) return await note.remove()
  }
  const vm = records.find(id)
  if (moved.status !== 'succeeded' && vm !== undefined && core.owns(vm) && isOff(observer.get(id)))
    await core.tasks.wait((await actOnVm(context, vm, 'start', by)).id)
  await note.remove()
}
