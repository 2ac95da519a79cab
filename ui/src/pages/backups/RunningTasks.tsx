import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import { isOpen } from '../../api/task-state.ts'
import { TaskRow } from '../../components/TaskRow.tsx'

const OF_BACKUPS = /^(backup-|recovery-plan\.|replication\.|standby-vm\.|vm\.(backup|restore|boot-test)$)/

/** The backup tasks in progress. They are at the foot of the page, so that nothing moves as they come and go. */
export function RunningTasks() {
  const tasks = (useQuery(queries.tasks()).data ?? []).filter(task => isOpen(task) && OF_BACKUPS.test(task.kind))
  if (tasks.length === 0) return null
  return (
    <ul
      aria-label="Running backup tasks"
      className="sticky bottom-0 mt-auto max-h-52 shrink-0 overflow-y-auto border-t bg-panel"
    >
      {tasks.map(task => (
        <TaskRow key={task.id} task={task} />
      ))}
    </ul>
  )
}
