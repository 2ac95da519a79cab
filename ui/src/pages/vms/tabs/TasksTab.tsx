import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { TaskRow } from '../../../components/TaskRow.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'

/** The tasks of this VM, the newest first, for those who may not read the timeline. */
export function TasksTab({ vm }: { vm: Vm }) {
  const query = useQuery(queries.tasks({ target: vm.id }))
  return (
    <QueryState query={query} what="the tasks">
      {tasks =>
        tasks.length === 0 ? (
          <EmptyState title="No tasks yet">Starts, stops and changes of this VM are listed here.</EmptyState>
        ) : (
          <ul>
            {tasks.map(task => (
              <TaskRow key={task.id} task={task} />
            ))}
          </ul>
        )
      }
    </QueryState>
  )
}
