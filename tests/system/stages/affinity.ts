import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { PlacementRule } from '../../../mgmt/src/cluster/affinity/affinity.schema.ts'
import type { Balancing, BalancingConfig } from '../../../mgmt/src/cluster/balancing/balancing.schema.ts'
import { PLANNER_LIMITS } from '../../../mgmt/src/cluster/balancing/planner.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

const RULES = '/api/v1/cluster/placement-rules'
const BALANCING = '/api/v1/cluster/balancing'
/** The load is measured for five minutes before each plan. */
const planned = { deadlineMs: PLANNER_LIMITS.sampleMs * PLANNER_LIMITS.samples + BUSY_MS, everyMs: 2_000 }

/** Two VMs without disks on two hosts. Leaves nothing behind. */
export function affinityStage(hosts: ThreeHosts): void {
  describe('an affinity rule', () => {
    let rulePath: string
    const vmIds: string[] = []
    const done = async (path: string, body?: object) =>
      await taskDone(hosts.api, await hosts.api.post(path, body), BUSY_MS)
    const balance = (mode: BalancingConfig['mode']) => hosts.api.change('PATCH', BALANCING, { mode })
    const problems = async () => (await hosts.api.get<PlacementRule>(rulePath)).state.problems
    /** How many of the VMs each hypervisor runs, in ascending order. */
    const spread = async () => {
      const machines = [hosts.first, hosts.machineOf(BRAVO)]
      const lists = await Promise.all(machines.map(each => each.sh('virsh -q list --uuid --state-running')))
      return lists.map(({ output }) => vmIds.filter(id => output.includes(id)).length).sort()
    }

    beforeAll(async () => {
      const rule = { name: 'Shop', type: 'apart', strength: 'must', tags: ['shop'] }
      rulePath = `${RULES}/${(await hosts.api.post<PlacementRule>(RULES, rule)).id}`
    })
    afterAll(async () => {
      await balance('off')
      await hosts.api.change('DELETE', rulePath)
      for (const id of vmIds) {
        await until('it stops', () => done(`/api/v1/vms/${id}/actions/stop`), soon)
        await taskDone(hosts.api, await hosts.api.change('DELETE', `/api/v1/vms/${id}`), BUSY_MS)
      }
    })

    it('places new VMs apart, and refuses a migration to the same host', async () => {
      for (const name of ['shop-1', 'shop-2']) {
        await done('/api/v1/vms', { name, tags: ['shop'], cpus: 1, memoryMiB: 128, firmware: 'bios', start: true })
        vmIds.push((await hosts.named<Vm>('vms', name)).id)
      }
      await expect(done(`/api/v1/vms/${vmIds[1]}/actions/migrate`, { live: true })).rejects.toThrow('keeps them apart')
      expect(await spread()).toEqual([1, 1])
      expect(await problems()).toEqual([])
    })

    it('reports the violation when it is changed to keep them together', async () => {
      await hosts.api.change('PATCH', rulePath, { type: 'together' })
      expect(await problems()).toMatchObject([{ reason: expect.stringContaining('are on different hosts') }])
    })

    if (process.env.FULL !== '1') return

    it('is satisfied by the migration that load balancing recommends', async () => {
      await balance('recommend')
      const recommendation = async () => (await hosts.api.get<Balancing>(BALANCING)).state.recommendations[0]
      expect((await until('a migration is recommended', recommendation, planned)).reason).toContain('"Shop"')
      expect(await spread()).toEqual([1, 1])
      await done(`${BALANCING}/actions/apply`, {})
      expect(await spread()).toEqual([0, 2])
      await expect.poll(problems).toEqual([])
    })

    it('is satisfied by automatic load balancing after another change', async () => {
      await hosts.api.change('PATCH', rulePath, { type: 'apart' })
      await balance('automatic')
      const isAutomatic = ({ kind, requestor }: Task) => kind === 'cluster.balance' && requestor === 'system'
      const automatic = async () => (await hosts.list<Task>('tasks')).find(isAutomatic)
      await taskDone(hosts.api, { taskId: (await until('a migration begins', automatic, planned)).id }, BUSY_MS)
      expect(await spread()).toEqual([1, 1])
      await expect.poll(problems).toEqual([])
    })
  })
}
