import { describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { MonthlyUsage } from '../../../mgmt/src/usage/usage.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

const PROJECT = '/api/v1/projects/default'

/** On two hosts that have never run a VM. Leaves nothing behind. */
export function quotasStage(hosts: ThreeHosts): void {
  describe('quotas and usage', () => {
    const done = async (path: string, body?: object) =>
      await taskDone(hosts.api, await hosts.api.post(`/api/v1${path}`, body), BUSY_MS)

    it('two hosts that create VMs at once stay within the quota', async () => {
      await hosts.api.change('PUT', `${PROJECT}/quota`, { vms: 1 })
      const attempts = (await hosts.list<Host>('hosts')).flatMap(({ id, name }) =>
        [1, 2, 3].map(n =>
          done('/vms', { name: `${name}-${n}`, hostId: id, cpus: 1, memoryMiB: 128, firmware: 'bios' }),
        ),
      )
      const failures = (await Promise.allSettled(attempts)).flatMap(each =>
        'reason' in each ? String(each.reason) : [],
      )
      expect(failures).toEqual(Array(5).fill(expect.stringContaining('quota for VMs')))
      const lists = await Promise.all(
        [hosts.first, hosts.machineOf(BRAVO)].map(each => each.sh('virsh -q list --all --name')),
      )
      expect(lists.flatMap(({ output }) => output.match(/\S+/g) ?? [])).toHaveLength(1)
    })

    it('one host reports the running time that the other has saved when its service stopped', async () => {
      const { id, state } = await until('it is listed', async () => (await hosts.list<Vm>('vms'))[0], soon)
      if (state.hostName !== BRAVO.name) await done(`/vms/${id}/actions/migrate`, {})
      const cpuMs = async () => {
        const { items } = await hosts.api.get<{ items: MonthlyUsage[] }>(`${PROJECT}/usage`)
        return items.reduce((sum, { quantities }) => sum + quantities.cpu * 3_600_000, 0)
      }
      const began = Date.now()
      await until('it starts', () => done(`/vms/${id}/actions/start`), soon)
      await until(
        'it has run for a while',
        async () => (await hosts.api.get<Vm>(`/api/v1/vms/${id}`)).state.cpuPercent !== null,
        soon,
      )
      await hosts.machineOf(BRAVO).sh('systemctl restart limiquantixd.service', BUSY_MS)
      await until('it is reported', async () => (await cpuMs()) > 0, soon)
      expect(await cpuMs()).toBeLessThan(Date.now() - began)

      await until('it stops', () => done(`/vms/${id}/actions/stop`), soon)
      await taskDone(hosts.api, await hosts.api.change('DELETE', `/api/v1/vms/${id}`), BUSY_MS)
      await hosts.api.change('PUT', `${PROJECT}/quota`, {})
    })
  })
}
