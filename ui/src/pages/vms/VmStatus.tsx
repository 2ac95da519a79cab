import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Spinner } from '../../ui/Spinner.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { activityOf } from './vm-activity.ts'
import { stateView } from './vm-state.ts'

function BusyStatus({ vm }: { vm: Vm }) {
  const task = useQuery({ ...queries.tasks(), select: tasks => tasks.find(({ id }) => id === vm.state.taskId) }).data
  const activity = task && activityOf(task)
  if (activity === undefined) return <StateBadge {...stateView(vm)} />
  const { text, percent } = activity
  return (
    <span title={task?.title} className="flex min-w-0 items-center whitespace-nowrap">
      <Spinner className="mr-1.5 size-3 shrink-0 text-info" />
      <span className="truncate">{text}</span>
      {percent !== null && <span className="num">, {percent} %</span>}
    </span>
  )
}

/** The power state of a VM, or what a task is doing to it. Only the few busy rows of a list read the tasks. */
export const VmStatus = ({ vm }: { vm: Vm }) =>
  vm.state.taskId === null ? <StateBadge {...stateView(vm)} /> : <BusyStatus vm={vm} />
