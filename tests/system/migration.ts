import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { soon } from './three-hosts.ts'

type Accepted = { taskId: string }

/** Waits for the task with which the VM's owner recovers a migration. It locks the VM. */
export async function untilSettled(api: ApiClient, vm: Pick<Vm, 'id' | 'name'>, { taskId }: Accepted): Promise<void> {
  const isSettled = async () => {
    const { items } = await api.get<{ items: Task[] }>(`/api/v1/tasks?target=${vm.id}&status=succeeded`)
    // Ids sort by time.
    return items.some(({ id, kind }) => kind === 'vm.arrive' && id > taskId)
  }
  await until(`the migration of ${vm.name} is settled`, isSettled, { ...soon, everyMs: 300 })
}
