import { expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import { type StageContext, TASK_MS } from '../../system/context.ts'

/** Creates schedules, and returns the test of their runs, so that other tests can fill the time until then. */
export function scheduleStage(context: StageContext): () => void {
  it('schedules are created for a tag', async () => {
    await context.createVm({ name: 'punctual', memoryMiB: 64, tags: ['lab'], disks: [{ sizeGiB: 1, bus: 'virtio' }] })
    const schedule = { every: 'day', time: new Date(Date.now() + 90_000).toISOString().slice(11, 16) }
    for (const action of ['snapshot', 'start'])
      await context.api.post('/api/v1/schedules', { name: action, action, tags: ['lab'], schedule })
  })

  return () =>
    it('the schedules have taken a snapshot and started the VM, once each', async () => {
      const vm = await context.vm('punctual')
      const runs = async () => {
        const { items } = await context.api.get<{ items: Task[] }>(`/api/v1/tasks?target=${vm.id}`)
        return items
          .flatMap(({ requestor, kind, status }) => (requestor === 'system' ? `${kind} ${status}` : []))
          .sort()
      }
      await expect
        .poll(runs, { timeout: TASK_MS, interval: 1000 })
        .toEqual(['vm.scheduled-snapshot succeeded', 'vm.start succeeded'])
      await context.expectPower(vm, 'running')
      await context.act(vm.id, 'stop')
    })
}
