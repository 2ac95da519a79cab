import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import type { MigrationSettingsUpdate } from '../../../mgmt/src/vms/migration/queue/settings.schema.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import type { Machine } from '../machine.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from '../three-hosts.ts'

/** In MiB/s. Even unused memory then takes minutes, so a migration stays under way until the limit is lifted. */
const CRAWL = 0.01
const DATA_MIB = 24
const often = { deadlineMs: BUSY_MS, everyMs: 200 }

/** Three VMs without a guest OS, one with two local disks, leave the first of two hosts and return. Leaves nothing behind. */
export function migrationLimitsStage(hosts: ThreeHosts): void {
  describe('several migrations', () => {
    const ids = new Map<string, string>()
    const idOf = (name: string) => ids.get(name) ?? expect.fail(`there is no "${name}"`)
    const post = (path: string, body?: object) => hosts.api.post<{ taskId: string }>(`/api/v1${path}`, body)
    const done = async (path: string, body?: object) => await taskDone(hosts.api, await post(path, body), BUSY_MS)
    const limit = (change: MigrationSettingsUpdate) => hosts.api.change('PATCH', '/api/v1/cluster/migration', change)
    const vm = (name: string) => hosts.api.get<Vm>(`/api/v1/vms/${idOf(name)}`)
    const volume = async () => await hosts.api.get<Volume>(`/api/v1/volumes/${idOf('volume')}`)
    const domains = async (machine: Machine, state: string) =>
      (await machine.sh(`virsh -q list --name --state-${state}`)).output.split(/\s+/).filter(Boolean).sort()
    const untilMigrations = async (...statuses: Task['status'][]) => {
      const areThese = async () => {
        const open = (await hosts.list<Task>('tasks')).filter(({ kind, endedAt }) => kind === 'vm.migrate' && !endedAt)
        return (
          open
            .map(({ status }) => status)
            .sort()
            .join() === statuses.join()
        )
      }
      await until(`the migrations are ${statuses.join(', ')}`, areThese, often)
    }
    const untilIdle = async () => {
      const isIdle = async () => (await hosts.list<Task>('tasks')).every(({ endedAt }) => endedAt !== null)
      await until('all tasks have ended', isIdle, often)
    }
    const cancel = async (taskId: string) => {
      await post(`/tasks/${taskId}/actions/cancel`)
      expect((await taskEnd(hosts.api, taskId, BUSY_MS)).status).toBe('cancelled')
    }
    const remove = async (path: string) => {
      const accepted = await hosts.api.change<{ taskId?: string } | undefined>('DELETE', `/api/v1${path}`)
      if (accepted?.taskId !== undefined) await taskDone(hosts.api, { taskId: accepted.taskId }, BUSY_MS)
    }

    beforeAll(async () => {
      for (const { id, name } of await hosts.list<Host>('hosts')) ids.set(name, id)
      const common = { hostId: idOf(HOST_NAME), cpus: 1, memoryMiB: 512, firmware: 'bios' }
      const disk = { sizeGiB: 1, bus: 'virtio' }
      await Promise.all([
        done('/vms', { ...common, name: 'early', startOrder: { position: 1 }, start: true }),
        done('/vms', { ...common, name: 'pinned', start: true }),
        done('/vms', { ...common, name: 'stored', disks: [disk, disk] }),
      ])
      for (const { id, name } of await hosts.list<Vm>('vms')) ids.set(name, id)
      ids.set('volume', (await vm('stored')).config.disks[0]?.volumeId ?? '')
      const [file] = (await volume()).state.files
      const { code, output } = await hosts.first.sh(
        `qemu-io -f qcow2 -c 'write -s /dev/urandom 0 ${DATA_MIB}M' ${file}`,
      )
      expect(code, output).toBe(0)
      await done(`/vms/${idOf('stored')}/actions/start`)
      ids.set('pool', (await volume()).config.poolId)
    }, BUSY_MS)
    afterAll(async () => {
      await limit({ maxOutgoing: 4, maxIncoming: 4, bandwidthMiBPerSecond: 0 })
      const removeVm = async (name: string) => {
        if ((await vm(name)).state.power !== 'off') await done(`/vms/${idOf(name)}/actions/stop`)
        await remove(`/vms/${idOf(name)}?deleteVolumes=true`)
      }
      await Promise.all(['early', 'pinned', 'stored'].map(removeVm))
    }, BUSY_MS)

    it('evacuate a host in parallel, within its limit, and speed up when the bandwidth limit is lifted', async () => {
      await limit({ maxOutgoing: 2, bandwidthMiBPerSecond: CRAWL })
      const query = 'moveVms=true&copyDisks=true&maxShutdowns=0'
      const entering = await post(`/hosts/${idOf(HOST_NAME)}/actions/enter-maintenance?${query}`)
      const receivesTwo = async () => (await domains(hosts.machineOf(BRAVO), 'paused')).join() === 'pinned,stored'
      await until('the other host receives two VMs', receivesTwo, often)
      await untilMigrations('pending', 'running', 'running')
      await limit({ bandwidthMiBPerSecond: 0 })
      await taskDone(hosts.api, entering, BUSY_MS)
      await untilIdle()
      expect(await domains(hosts.machineOf(BRAVO), 'running')).toEqual(['early', 'pinned', 'stored'])
    })

    it('bring the VMs back, except a pinned one, although the service is killed; a queued one is cancelled', async () => {
      const rule = {
        name: 'pin',
        type: 'hosts',
        strength: 'should',
        vmIds: [idOf('pinned')],
        hostIds: [idOf(BRAVO.name)],
      }
      const { id: ruleId } = await hosts.api.post<{ id: string }>('/api/v1/cluster/placement-rules', rule)
      await limit({ maxIncoming: 1, bandwidthMiBPerSecond: CRAWL })
      await post(`/hosts/${idOf(HOST_NAME)}/actions/exit-maintenance?returnVms=true`)
      await until('the first one returns', async () => (await domains(hosts.first, 'paused')).join() === 'early', often)
      const { taskId } = await post(`/vms/${idOf('pinned')}/actions/migrate`, { live: true })
      await untilMigrations('pending', 'running')
      await cancel(taskId)

      await hosts.first.sh('systemctl kill --signal=KILL limiquantixd.service')
      await until('the limit is lifted', () => limit({ bandwidthMiBPerSecond: 0 }).then(() => true), often)
      const resumed = async () =>
        (await hosts.list<Task>('tasks')).find(
          ({ kind, requestor }) => kind === 'host.exit-maintenance' && requestor === 'system',
        )
      const { id } = await until('the next service continues', resumed, often)
      const { log } = await taskDone(hosts.api, { taskId: id }, BUSY_MS)
      expect(log.map(({ message }) => message)).toContain(
        '"pinned" stays where it is: The rule "pin" keeps it on other hosts.',
      )
      await untilIdle()
      expect(await domains(hosts.first, 'running')).toEqual(['early', 'stored'])
      expect(await domains(hosts.machineOf(BRAVO), 'running')).toEqual(['pinned'])
      expect((await volume()).config.poolId).toBe(idOf('pool'))
      await remove(`/cluster/placement-rules/${ruleId}`)
    })

    it('have their own bandwidth limit for a copy to a shared pool', async () => {
      const nfs = await hosts.startNfs('migration-limits')
      await done('/pools', { name: 'slow', source: nfs.source })
      const isShared = ({ name, state }: Pool) =>
        name === 'slow' && state.hosts?.filter(({ status }) => status === 'online').length === 2
      const pool = await until('both hosts use it', async () => (await hosts.list<Pool>('pools')).find(isShared), often)
      const body = { live: true, poolId: pool.id, bandwidthMiBPerSecond: CRAWL }
      const { taskId } = await post(`/vms/${idOf('stored')}/actions/migrate`, body)
      const job = async () => (await hosts.first.sh(`virsh blockjob ${idOf('stored')} vda --raw --bytes`)).output
      const bytes = Math.round(CRAWL * 2 ** 20)
      await until('QEMU copies at that speed', async () => (await job()).includes(`bandwidth=${bytes}`), often)
      await cancel(taskId)
      await remove(`/pools/${pool.id}`)
      await nfs.stop()
    })

    it('have their own bandwidth limit for the disk of a VM that is off', async () => {
      await done(`/vms/${idOf('stored')}/actions/stop`)
      const pools = await hosts.list<Pool>('pools')
      const poolId = pools.find(({ config }) => config.hostId === idOf(BRAVO.name) && !config.shared)?.id
      const bandwidthMiBPerSecond = DATA_MIB / 2
      const { log } = await done(`/vms/${idOf('stored')}/actions/migrate`, { poolId, bandwidthMiBPerSecond })
      const [first = 0, second = 0] = log.flatMap(({ at, message }) =>
        /^Sending/.test(message) ? [Date.parse(at)] : [],
      )
      // A busy computer can only make it take longer.
      expect(second - first).toBeGreaterThan(1_800)
      await untilIdle()
    })
  })
}
