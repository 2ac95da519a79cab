import { beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'

const PATH = '/api/v1/resource-pools'
const patiently = { deadlineMs: TASK_MS }

/** A VM without a guest OS in nested resource pools. Containers have no control groups for guests. */
export function resourcePoolsStage(context: StageContext, { hasControlGroups = true } = {}): void {
  describe('resource pools', () => {
    let vm: Vm
    const groups = { outer: '', inner: '' }
    const outer = () => `machine-${groups.outer}.slice`
    const inner = () => `machine-${groups.outer}-${groups.inner}.slice`
    const prints = (command: string, text: string) =>
      until(`${command} prints ${text}`, async () => (await context.run(command)) === text, patiently)
    const definition = () => context.virsh(`dumpxml ${vm.id}`)
    const done = async (path: string, body?: object) =>
      await taskDone(context.api, await context.api.post(`/api/v1/vms/${vm.id}${path}`, body), TASK_MS)

    beforeAll(async () => {
      const create = async (body: object) => `pool${(await context.api.post<{ id: string }>(PATH, body)).id.slice(-12)}`
      groups.outer = await create({ name: 'outer', cpuLimit: 0.9 })
      groups.inner = await create({ name: 'inner', parentId: 'outer', cpuShares: 300 })
      vm = await context.createVm({
        name: 'pooled',
        resourcePoolId: 'inner',
        disks: [{ sizeGiB: 1, bus: 'virtio' }],
        start: true,
      })
    }, 2 * TASK_MS)

    it('are slices of systemd, and partitions of libvirt', async () => {
      await prints(`systemctl show -P CPUQuotaPerSecUSec ${outer()}`, '900ms')
      await prints(`systemctl show -P CPUWeight ${inner()}`, '300')
      expect(await definition()).toContain(`<partition>/machine/${groups.outer}/${groups.inner}</partition>`)
      expect(vm.state).toMatchObject({ problem: null, pending: [] })
    })

    if (hasControlGroups)
      it('make the kernel throttle a running VM', async () => {
        const group = `/sys/fs/cgroup/machine.slice/${outer()}`
        expect(await context.run('cat /proc/$(cat /run/libvirt/qemu/pooled.pid)/cgroup')).toContain(
          `/${outer()}/${inner()}/`,
        )
        await prints(`cat ${group}/${inner()}/cpu.weight`, '300')
        await context.api.change('PATCH', `${PATH}/outer`, { cpuLimit: 0.1 })
        await prints(`cat ${group}/cpu.max`, '10000 100000')
        const throttled = () => context.run(`grep nr_throttled ${group}/cpu.stat`)
        const before = await throttled()
        // Its firmware is the load.
        await context.act(vm.id, 'reset')
        await until('it is throttled', async () => (await throttled()) !== before, patiently)
        await context.api.change('PATCH', `${PATH}/outer`, { cpuLimit: 0.9 })
      })

    // Saving memory is slow under emulation, and needs no control groups.
    if (!hasControlGroups)
      it('change with the next start, also one from saved memory', async () => {
        await done('/snapshots', { name: 'before', memory: true })
        const { state } = await context.api.change<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { resourcePoolId: 'outer' })
        expect(state.pending).toMatchObject([{ name: 'resource pool' }])
        const { items } = await context.api.get<{ items: { id: string }[] }>(`/api/v1/vms/${vm.id}/snapshots`)
        await done(`/snapshots/${items[0]?.id}/actions/revert`, { discardCurrentState: true })
        expect(await definition()).toContain(`<partition>/machine/${groups.outer}</partition>`)
      })

    it('lift their limits when they are deleted, and leave VMs running', async () => {
      await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { resourcePoolId: null })
      for (const name of ['inner', 'outer']) await context.api.change('DELETE', `${PATH}/${name}`)
      await prints(`systemctl show -P CPUQuotaPerSecUSec ${outer()}`, 'infinity')
      await context.expectPower(vm, 'running')
      await context.act(vm.id, 'stop')
      expect(await definition()).not.toContain(groups.outer)
      await context.deleteVm(vm.id)
    })
  })
}
