import { api } from '../../../api/client.ts'
import { isOpen } from '../../../api/task-state.ts'

/** Waits for a task, and rejects with its error. */
export async function finished(id: string): Promise<void> {
  for (;;) {
    const task = await api('GET', '/tasks/{id}', { params: { id }, query: { wait: 10 } })
    if (task.status === 'succeeded') return
    if (!isOpen(task)) throw new Error(task.error?.message ?? 'The task was cancelled.')
  }
}
