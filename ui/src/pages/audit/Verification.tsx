import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import { TaskProgress } from '../../components/TaskProgress.tsx'
import { Notice } from '../../ui/Notice.tsx'

/** The progress of a verification, and then what it found on each host. */
export function Verification({ taskId }: { taskId: string }) {
  const task = useQuery(queries.task(taskId)).data
  const isDone = task?.status === 'succeeded' || task?.error?.code === 'illegal_state'
  return (
    <div className="px-5 pb-3" aria-live="polite">
      {task && isDone && task.status !== 'cancelled' ? (
        <Notice
          tone={task.error ? 'bad' : 'info'}
          title={task.error ? 'The audit log was altered' : 'Verification passed'}
        >
          <ul>
            {task.log.map(({ at, message }) => (
              <li key={`${at} ${message}`}>{message}</li>
            ))}
          </ul>
        </Notice>
      ) : (
        <TaskProgress taskId={taskId} label="Progress of the verification" />
      )}
    </div>
  )
}
