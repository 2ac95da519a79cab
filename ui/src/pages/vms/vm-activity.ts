import type { Task } from '../../../../mgmt/api-types.ts'
import { isOpen, taskShare } from '../../api/task-state.ts'

/** By the kind of the task. For other tasks, which are brief, the power state says enough. */
const ACTIVITIES: Readonly<Record<string, string>> = {
  'vm.migrate': 'Migrating',
  'vm.arrive': 'Completing migration',
  'vm.take-over': 'Failing over',
  'vm.move-disks': 'Moving disks',
  'vm.snapshot': 'Taking snapshot',
  'vm.scheduled-snapshot': 'Taking snapshot',
  'vm.revert': 'Reverting',
  'vm.delete-snapshot': 'Deleting snapshot',
  'vm.backup': 'Backing up',
  'vm.restore': 'Restoring',
  'vm.restart': 'Failing over',
  'vm.clone': 'Cloning',
  'vm.export': 'Exporting',
  'vm.import': 'Importing',
  'vm.create': 'Creating',
  'vm.insert-media': 'Copying ISO',
  'vm.customise': 'Customising',
}

export type Activity = { text: string; percent: number | null }

/** What a task is doing to its VM: "Migrating to bravo", 42 %. */
export function activityOf(task: Pick<Task, 'kind' | 'title' | 'status' | 'progress'>): Activity | undefined {
  const verb = ACTIVITIES[task.kind]
  if (verb === undefined || !isOpen(task)) return undefined
  // Only the title names the target. Names have no spaces.
  const target = task.kind === 'vm.migrate' ? (/ to \S+$/.exec(task.title)?.[0] ?? '') : ''
  const share = taskShare(task)
  return { text: `${verb}${target}`, percent: share === null ? null : Math.floor(share * 100) }
}
