import { expect, it } from 'vitest'
import { GUESTS } from '../lib/paths.ts'
import { GUEST_MS, type StageContext } from './context.ts'
import { applyRemedy, expectDiagnosis } from './diagnosis.ts'
import { guestConsole } from './guest-console.ts'
import { guestImage } from './guest-images.ts'
import { onSavedHost } from './suite.ts'

/** Containers have no control groups for guests. */
function cpuLimitStage(context: StageContext): void {
  it('is diagnosed, and removed by its remedy', { timeout: 4 * GUEST_MS }, async () => {
    const image = await guestImage(context, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
    const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
    const vm = await context.createVm({ name: 'limited', memoryMiB: 128, disks, start: true })
    const quota = () => context.run('cat /sys/fs/cgroup/machine.slice/*limited*/libvirt/vcpu0/cpu.max')
    using serial = await guestConsole(context, vm)
    await serial.command('sh timeout 900 md5sum /dev/zero >/dev/null 2>&1 & echo loaded=$?', /loaded=0/, GUEST_MS)
    await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cpuLimitPercent: 20 })
    expect(await quota()).toBe('20000 100000')

    await expectDiagnosis(context, vm, /^limited is at its CPU limit of 20 %\.$/)
    await applyRemedy(context, vm, 'Remove CPU limit', 'CPU limit of limited removed')
    expect(await quota()).toBe('max 100000')
    await context.act(vm.id, 'stop')
  })
}

onSavedHost({ title: 'the CPU limit of a busy guest', name: 'cpu-limit', stages: [cpuLimitStage] })
