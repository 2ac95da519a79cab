import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Balancing, BalancingConfig } from '../../../mgmt/src/cluster/balancing/balancing.schema.ts'
import { PLANNER_LIMITS } from '../../../mgmt/src/cluster/balancing/planner.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon, type ThreeHosts } from '../three-hosts.ts'

const BALANCING = '/api/v1/cluster/balancing'
/** Frequent requests would make the first host busy too. */
const planned = { deadlineMs: 2 * PLANNER_LIMITS.sampleMs * PLANNER_LIMITS.samples, everyMs: 10_000 }
const FILL_MIB = 600

/** Two guests load bravo, which has one processor and 3 GiB, while the first host is idle. */
export function loadBalancingStage(hosts: ThreeHosts): void {
  describe('load balancing', { timeout: 4 * BUSY_MS }, () => {
    const context = new StageContext()
    let nfs: NfsExport
    let imageId: string
    const vms: Vm[] = []
    const pool = () => hosts.named<Pool>('pools', 'nas')
    const balance = (mode: BalancingConfig['mode']) =>
      hosts.api.change('PATCH', BALANCING, { mode, threshold: 'clear' })
    /** How many VMs the first hypervisor runs, and how many bravo. */
    const spread = async () => {
      const machines = [hosts.first, hosts.machineOf(BRAVO)]
      const lists = await Promise.all(machines.map(each => each.sh('virsh -q list --uuid --state-running', BUSY_MS)))
      return lists.map(({ output }) => vms.filter(({ id }) => output.includes(id)).length)
    }
    const inGuest = async (vm: Vm, command: string) => {
      using serial = await guestConsole(context, vm)
      expect((await serial.command(`sh ${command}; echo status=$?`, /status=(\d+)\s/, BUSY_MS))[1]).toBe('0')
    }
    const startGuests = async (names: string[], memoryMiB: number) => {
      const { id: hostId } = await hosts.named<Host>('hosts', BRAVO.name)
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: (await pool()).id }]
      for (const name of names) {
        await hosts.allOnline()
        const vm = await context.createVm({ name, hostId, memoryMiB, disks, start: true })
        vms.push(vm)
        await inGuest(vm, 'true')
      }
    }

    beforeAll(async () => {
      context.machine = hosts.first
      context.api = hosts.api
      context.taskMs = BUSY_MS
      nfs = await hosts.startNfs('load-balancing')
      await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }), BUSY_MS)
      const isShared = async () => (await pool()).state.hosts?.filter(({ status }) => status === 'online').length === 2
      await until('both hosts use the pool', isShared, soon)
      imageId = (await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.anyHardware })).id
    }, 2 * BUSY_MS)
    afterEach(async () => {
      await balance('off')
      for (const { id } of vms.splice(0)) await until('it stops', () => context.act(id, 'stop').then(() => true), soon)
    })
    afterAll(async () => await nfs?.stop())

    it('recommends one migration for a host whose memory is filled by the file cache of guests', async () => {
      await startGuests(['cache-1', 'cache-2'], 896)
      // Linux keeps the cache of a disk while it is open.
      const fill = `(sleep 3600 3</dev/vda &) && dd if=/dev/vda of=/dev/null bs=1M count=${FILL_MIB}`
      for (const vm of vms) await inGuest(vm, fill)
      await balance('recommend')
      const recommended = async () => {
        const { recommendations } = (await hosts.api.get<Balancing>(BALANCING)).state
        return recommendations.length > 0 && recommendations
      }
      expect(await until('a migration is recommended', recommended, planned)).toMatchObject([
        { reason: expect.stringMatching(/^bravo uses \d+ % of its memory/) },
      ])
      expect(await spread()).toEqual([0, 2])
      const { state } = await hosts.named<Vm>('vms', 'cache-1')
      console.log(`cache-1 reports ${state.memoryUsedMiB} MiB, and consumes ${state.memoryConsumedMiB} MiB`)
      expect(state.memoryUsedMiB).toBeLessThan(FILL_MIB / 2)
      expect(state.memoryConsumedMiB).toBeGreaterThan(FILL_MIB)

      await hosts.longTaskDone(await hosts.api.post(`${BALANCING}/actions/apply`, {}), BUSY_MS)
      expect(await spread()).toEqual([1, 1])
      for (const vm of vms) await inGuest(vm, 'pidof sleep')
    })

    it('automatically migrates one of two guests that keep the processor busy', async () => {
      await startGuests(['worker-1', 'worker-2'], 256)
      for (const vm of vms) {
        // Without a limit, one guest alone would saturate either host.
        await hosts.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cpuLimitPercent: 30 })
        await inGuest(vm, '(timeout 1800 md5sum /dev/zero >/dev/null 2>&1 &)')
      }
      await balance('automatic')
      const isAutomatic = ({ kind, requestor }: Task) => kind === 'cluster.balance' && requestor === 'system'
      const automatic = async () => (await hosts.list<Task>('tasks')).find(isAutomatic)
      const { id: taskId } = await until('a migration begins', automatic, planned)
      const { log } = await hosts.longTaskDone({ taskId }, BUSY_MS)
      expect(log.map(({ message }) => message).join('\n')).toMatch(/bravo uses \d+ % of its CPU/)
      expect(await spread()).toEqual([1, 1])
      for (const vm of vms) await inGuest(vm, 'pidof md5sum')
    })
  })
}
