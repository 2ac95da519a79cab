import { describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

/** Disks that are removed from a running guest, and guests that take long to shut down. */
export function devicesStage(context: StageContext): void {
  const now = (vm: Vm) => context.api.get<Vm>(`/api/v1/vms/${vm.id}`)
  const detach = async (vm: Vm, diskId: string | undefined, deleteVolume: boolean) => {
    const path = `/api/v1/vms/${vm.id}/disks/${diskId}?deleteVolume=${deleteVolume}`
    return await taskDone(context.api, (await context.api.call<{ taskId: string }>('DELETE', path)).body, TASK_MS)
  }

  describe('a disk that the guest keeps in use', () => {
    let vm: Vm

    it('is shown as pending, and is removed with its volume when the VM is reset', async () => {
      // Without a system nothing in the guest reacts.
      vm = await context.createVm({
        name: 'holder',
        memoryMiB: 64,
        bootOrder: ['disk'],
        start: true,
        disks: [1, 1].map(sizeGiB => ({ sizeGiB, imageId: null, bus: 'virtio' })),
      })
      const [first, second] = vm.config.disks
      await detach(vm, second?.id, true)
      expect((await now(vm)).config.disks).toEqual([first, { ...second, removal: 'delete-volume' }])
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(second?.volumeId)
      expect(await context.virsh(`dumpxml --inactive ${vm.id}`)).not.toContain(second?.volumeId)
      expect(await context.poolFiles()).toContain(`volumes/${second?.volumeId}.1.qcow2`)

      await context.act(vm.id, 'reset')
      await until('the removal is over', async () => (await now(vm)).config.disks.length === 1, { deadlineMs: 60_000 })
      expect(await context.virsh(`domblklist ${vm.id}`)).not.toContain(second?.volumeId)
      expect(await context.poolFiles()).not.toContain(`volumes/${second?.volumeId}.1.qcow2`)
      expect((await now(vm)).state).toMatchObject({ restartRequired: false, problem: null })
    }, 300_000)

    it('is not requested from a paused VM', async () => {
      await context.act(vm.id, 'pause')
      const path = `/api/v1/vms/${vm.id}/disks/${vm.config.disks[0]?.id}`
      expect(await context.api.call('DELETE', path)).toMatchObject({ status: 409, body: { code: 'illegal_state' } })
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })
  })

  describe('a guest with an agent', () => {
    it('releases a disk, and takes its time to shut down, while everything else continues', async () => {
      const image = await context.image('guest-disk')
      const vm = await context.createVm({
        name: 'with-agent',
        start: true,
        disks: [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' }],
      })
      using serial = await guestConsole(context, vm)
      const added = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/disks`, { sizeGiB: 1 })
      await taskDone(context.api, added, TASK_MS)
      await until('the guest has it', () => serial.command('disks', /vdb/, 2000), { deadlineMs: 60_000 })
      await detach(vm, (await now(vm)).config.disks[1]?.id, true)
      expect((await now(vm)).config.disks).toEqual(vm.config.disks)

      await serial.command('agent 600', /agent=600/)
      await until(
        'libvirt sees the agent',
        async () => /guest_agent\.0' state='connected'/.test(await context.virsh(`dumpxml ${vm.id}`)),
        { deadlineMs: 60_000 },
      )
      const from = serial.text.length
      const { taskId } = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/shutdown`)
      await serial.expect(/LQX-GUEST-AGENT .*guest-shutdown/, GUEST_MS, from)
      // Only libvirt waits for the guest now.
      const started = performance.now()
      expect((await now(vm)).state.power).toBe('shutting-down')
      await context.act(vm.id, 'stop')
      expect(performance.now() - started).toBeLessThan(30_000)
      expect((await taskEnd(context.api, taskId)).status).toBe('cancelled' satisfies Task['status'])
      await context.expectPower(vm, 'off')
      await context.deleteVm(vm.id)
    }, 600_000)
  })
}
