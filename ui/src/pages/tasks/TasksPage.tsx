import { useQuery } from '@tanstack/react-query'
import { ListChecks } from 'lucide-react'
import { formatDuration } from '../../../../automation/commands/text.ts'
import type { Task } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { isOpen, TASK_TONES, taskSeconds, taskShare } from '../../api/task-state.ts'
import { Ago, useNow } from '../../components/Ago.tsx'
import { ButtonLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { CancelTask, TaskDetail } from '../../components/TaskRow.tsx'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { ProgressBar } from '../../ui/ProgressBar.tsx'
import { SidePanel } from '../../ui/SidePanel.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'

const NEWEST = 1000

function Duration({ task }: { task: Task }) {
  const seconds = taskSeconds(task, useNow())
  return <>{seconds === null ? '–' : formatDuration(seconds)}</>
}

function Status({ task }: { task: Task }) {
  if (task.status === 'running') return <ProgressBar label={`Progress of ${task.title}`} value={taskShare(task)} />
  return <StateBadge {...TASK_TONES[task.status]} />
}

const columns: readonly Column<Task>[] = [
  { id: 'title', header: 'Task', value: task => task.title },
  {
    id: 'status',
    header: 'Status',
    width: '8rem',
    value: task => TASK_TONES[task.status].label,
    cell: task => <Status task={task} />,
  },
  {
    id: 'targets',
    header: 'Target',
    from: 'xl',
    value: task => task.targets.map(target => target.name).join(', '),
  },
  { id: 'requestor', header: 'User', width: '9rem', from: '2xl', value: task => task.requestor },
  {
    id: 'created',
    header: 'Started',
    from: 'sm',
    width: '8rem',
    align: 'right',
    search: false,
    value: task => task.createdAt,
    cell: task => <Ago at={task.createdAt} />,
  },
  {
    id: 'duration',
    header: 'Duration',
    width: '6rem',
    align: 'right',
    from: 'md',
    search: false,
    unit: 's',
    value: task => taskSeconds(task, Date.parse(task.createdAt)),
    cell: task => <Duration task={task} />,
  },
  {
    id: 'cancel',
    header: '',
    width: '7rem',
    align: 'right',
    from: 'sm',
    cell: task => isOpen(task) && <CancelTask task={task} />,
  },
]

/** A host lists only its own tasks; the timeline has copies. */
function SilentHosts() {
  const silent = useQuery(queries.hosts()).data?.filter(({ state }) => state.status === 'offline') ?? []
  if (silent.length === 0) return null
  const href = paths.timeline({ host: silent.length === 1 ? silent[0]?.id : undefined })
  return (
    <div className="px-5 pb-3">
      <Notice
        tone="warn"
        title={`The tasks of ${silent.map(({ name }) => name).join(', ')} are missing here`}
        actions={<ButtonLink href={href}>Show copies</ButtonLink>}
      >
        Tasks of a host that is not responding are only listed in the timeline.
      </Notice>
    </div>
  )
}

export function TasksPage() {
  usePage('Tasks')
  const tasks = useQuery(queries.tasks({ limit: NEWEST }))
  const [openId, setOpenId] = useSearchParam('task', '')
  const opened = tasks.data?.find(task => task.id === openId)
  if (tasks.isError && !tasks.data) return <QueryError query={tasks} what="the tasks" page />
  return (
    <>
      <PageHeader
        title="Tasks"
        actions={<ButtonLink href={paths.timeline({ kind: 'task' })}>Filter by time, host or status</ButtonLink>}
      />
      <SilentHosts />
      <DataTable
        label="Tasks"
        columns={columns}
        rows={tasks.data}
        getRowId={task => task.id}
        rowLabel={task => task.title}
        onOpen={task => setOpenId(task.id)}
        initialSort={{ id: 'created', desc: true }}
        empty={
          <EmptyState icon={<ListChecks />} title="No tasks yet">
            Longer operations are listed here with progress and log.
          </EmptyState>
        }
      />
      <SidePanel
        open={opened !== undefined}
        onClose={() => setOpenId('')}
        title={opened?.title ?? 'Task'}
        footer={opened && isOpen(opened) && <CancelTask task={opened} />}
      >
        {opened && (
          <div className="flex flex-col gap-3">
            <Status task={opened} />
            <div className="-ml-6">
              <TaskDetail task={opened} />
            </div>
          </div>
        )}
      </SidePanel>
    </>
  )
}
