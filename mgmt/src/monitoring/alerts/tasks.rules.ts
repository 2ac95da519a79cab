import type { ResourceRef } from '../../core/api/common.schema.ts'
import { nameSome } from '../../core/lib/name-some.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Problem } from './problems.rules.ts'

/** Events that tasks report, because no user is watching them. Tasks come newest first. Pure. */

type Host = Pick<ResourceRef, 'id' | 'name'>

const ofTask = (task: Task, { id, name }: Host) =>
  ({ resource: { kind: 'hosts', id, name }, page: `/tasks?task=${task.id}`, severity: 'warning' }) as const

const dayOf = ({ createdAt }: Task) => createdAt.slice(0, 10)
const firstEnd = (tasks: readonly Task[]) => tasks.at(-1)?.endedAt ?? undefined

/** VMs of a failed host that high availability has restarted on other hosts. */
export function failoverProblems(task: Task, host: Host): Problem[] {
  const started = task.log.filter(({ message }) => message.includes(' starts on '))
  if (started.length === 0) return []
  const others = 'Its VMs that are not protected stay down until it returns, or until you recover them.'
  return [
    {
      ...ofTask(task, host),
      kind: 'vms-restarted',
      subject: task.id,
      since: started[0]?.at,
      title: `High availability restarted protected VMs of ${task.targets[0]?.name ?? 'a failed host'}`,
      message: `${started.map(({ message }) => message).join('; ')}. ${others}`,
    },
  ]
}

/** One alert a day for each VM that was restarted after it had crashed. */
export function restartProblems(tasks: readonly Task[]): Problem[] {
  const groups = Map.groupBy(tasks, task => `${task.targets[0]?.id} ${dayOf(task)}`)
  return [...groups].flatMap(([subject, group]): Problem[] => {
    const vm = group[0]?.targets[0]
    if (vm === undefined) return []
    return [
      {
        resource: { kind: 'vms', id: vm.id, name: vm.name },
        page: `/vms/${vm.id}`,
        kind: 'vms-restarted',
        severity: 'warning',
        subject,
        since: firstEnd(group),
        title: `High availability restarted ${vm.name}`,
        message: 'It had stopped unexpectedly. Check its serial console output and the logs of its host.',
      },
    ]
  })
}

/** Tasks that fail repeatedly, such as those of an hourly schedule, raise one alert a day, which names them all. */
export function failedTaskProblems(tasks: readonly Task[], host: Host): Problem[] {
  const groups = Map.groupBy(tasks, task => `${host.id} ${task.kind} ${task.targets[0]?.id} ${dayOf(task)}`)
  return [...groups].flatMap(([subject, group]): Problem[] => {
    const [task] = group
    if (task === undefined) return []
    const others = [...new Set(group.map(({ title }) => title))].slice(1)
    const reason = task.error?.message ?? 'See the log of the task.'
    return [
      {
        ...ofTask(task, host),
        kind: 'task',
        subject,
        since: firstEnd(group),
        title: `Failed on ${host.name}: ${task.title}${others.length === 0 ? '' : `, and ${others.length} more`}`,
        message: others.length === 0 ? reason : `${reason} Also failed: ${nameSome(others, 20)}.`,
        ...(task.kind === 'audit.verify' &&
          task.error?.code === 'illegal_state' && {
            severity: 'critical',
            title: 'The audit log failed its verification',
          }),
      },
    ]
  })
}
