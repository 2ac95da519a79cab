import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { queries } from '../../api/queries.ts'
import { isOpen } from '../../api/task-state.ts'
import { TaskRow } from '../../components/TaskRow.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'

const OF_BACKUPS = /^(backup-(?!target\.create)|vm\.(backup|restore|boot-test)$)/

/** The backup tasks in progress. One that fails while the user watches stays, with its error. */
export function RunningTasks() {
  const tasks = (useQuery(queries.tasks()).data ?? []).filter(({ kind }) => OF_BACKUPS.test(kind))
  const [openedAt] = useState(() => new Date().toISOString())
  const running = tasks.filter(isOpen)
  const [last] = tasks
  const failed = last?.status === 'failed' && (last.endedAt ?? '') > openedAt ? last : undefined
  if (running.length === 0 && failed === undefined) return null
  return (
    <div className="mb-4 flex flex-col gap-2">
      {failed && (
        <Notice tone="bad" title={`${failed.title}: failed`}>
          {failed.error?.message}
        </Notice>
      )}
      {running.length > 0 && (
        <Card padded={false}>
          <ul aria-label="Running backup tasks">
            {running.map(task => (
              <TaskRow key={task.id} task={task} />
            ))}
          </ul>
        </Card>
      )}
    </div>
  )
}
