import { beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { SnapshotScheduleView } from '../../../mgmt/src/model/schedules/schedule.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import type { Machine } from '../machine.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** On two hosts whose clocks are the test's. Waits for the clock twice, and leaves nothing behind. */
export function snapshotScheduleStage(hosts: ThreeHosts): void {
  describe('a snapshot schedule', () => {
    let vm: Vm
    const path = (rest = '') => `/api/v1/vms/${vm.id}${rest}`
    const done = async (accepted: { taskId: string }) => await taskDone(hosts.api, accepted, BUSY_MS)
    const limit = (bandwidthMiBPerSecond: number) =>
      hosts.api.change('PATCH', '/api/v1/cluster/migration', { bandwidthMiBPerSecond })

    /** Resolves with the time of the next snapshot: a full minute that is at least 15 seconds away. */
    const schedule = async () => {
      const time = new Date(Date.now() + 75_000).toISOString().slice(11, 16)
      const config = { every: 'day', time, keep: 1 }
      const { state } = await hosts.api.change<SnapshotScheduleView>('PUT', path('/snapshot-schedule'), config)
      return Date.parse(state.nextAt ?? '')
    }
    const expectOneSnapshotSince = async (dueAt: number, machine: Machine) => {
      const isRun = ({ kind, endedAt }: Task) => kind === 'vm.scheduled-snapshot' && Date.parse(endedAt ?? '') >= dueAt
      const run = await until('the schedule has run', async () => (await hosts.list<Task>('tasks')).find(isRun), soon)
      expect(run.error).toBeNull()
      const { items } = await hosts.api.get<SnapshotList>(path('/snapshots'))
      expect(items).toMatchObject([{ config: { scheduled: true } }])
      expect(Date.parse(items[0]?.createdAt ?? '')).toBeGreaterThanOrEqual(dueAt)
      const { output } = await machine.sh(`virsh domstate ${vm.id} && virsh dumpxml ${vm.id}`)
      expect(output).toMatch(/^running/)
      expect(output.match(/<backingStore type=/g)).toHaveLength(1)
    }

    beforeAll(async () => {
      const { id: hostId } = await hosts.named<Host>('hosts', HOST_NAME)
      const hardware = { cpus: 1, memoryMiB: 512, firmware: 'bios', disks: [{ sizeGiB: 1, bus: 'virtio' }] }
      await done(await hosts.api.post('/api/v1/vms', { ...hardware, name: 'nightly', hostId, start: true }))
      vm = await hosts.named<Vm>('vms', 'nightly')
      return async () => {
        await done(await hosts.api.post(path('/actions/stop')))
        await done(await hosts.api.change('DELETE', path('?deleteVolumes=true')))
      }
    })

    it('takes a snapshot of a running VM when it is due', async () => {
      await expectOneSnapshotSince(await schedule(), hosts.first)
    })

    it('makes up for one that was due during a migration, and deletes the older one', async () => {
      const { id: hostId } = await hosts.named<Host>('hosts', BRAVO.name)
      const pool = (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === hostId && !config.shared)
      await limit(0.01)
      const dueAt = await schedule()
      const to = { hostId, poolId: pool?.id, live: true }
      const migration = await hosts.api.post<{ taskId: string }>(path('/actions/migrate'), to)
      await until('the snapshot is due', () => Date.now() > dueAt, soon)
      await limit(0)
      expect(Date.parse((await done(migration)).endedAt ?? '')).toBeGreaterThan(dueAt)
      await expectOneSnapshotSince(dueAt, hosts.machineOf(BRAVO))
    })
  })
}
