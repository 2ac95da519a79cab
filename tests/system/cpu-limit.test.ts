import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { GUEST_MS, type StageContext } from './context.ts'
import { applyRemedy, expectDiagnosis } from './diagnosis.ts'
import { guestConsole } from './guest-console.ts'
import { guestImage } from './guest-images.ts'
import { onSavedHost } from './suite.ts'

/** Containers have no control groups for guests. */
function controlGroupsStage(context: StageContext): void {
  let vm: Vm

  it('is at its CPU limit, which the remedy removes', { timeout: 4 * GUEST_MS }, async () => {
    const image = await guestImage(context, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
    const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
    vm = await context.createVm({ name: 'limited', memoryMiB: 512, disks, start: true })
    const quota = () => context.run('cat /sys/fs/cgroup/machine.slice/*limited*/libvirt/vcpu0/cpu.max')
    using serial = await guestConsole(context, vm)
    await serial.command('sh timeout 900 md5sum /dev/zero >/dev/null 2>&1 & echo loaded=$?', /loaded=0/, GUEST_MS)
    await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cpuLimitPercent: 20 })
    expect(await quota()).toBe('20000 100000')

    await expectDiagnosis(context, vm, /^limited is at its CPU limit of 20 %\.$/)
    await applyRemedy(context, vm, 'Remove CPU limit', 'CPU limit of limited removed')
    expect(await quota()).toBe('max 100000')
  })

  it('waits for the memory of its host', { timeout: 4 * GUEST_MS }, async () => {
    using serial = await guestConsole(context, vm)
    await serial.command('sh killall md5sum; echo ended=$?', /ended=0/, GUEST_MS)
    // The kernel stalls only this guest, where a real shortage would also stall the service.
    const group = '/sys/fs/cgroup/machine.slice/*limited*'
    // With room for the shell to respond before the guest stalls.
    const limit = `awk '/^(anon|kernel|shmem) / { sum += $2 } END { print int(sum / 1048576) + 64 "M" }' memory.stat`
    await context.run(`cd ${group} && ${limit} >memory.high`)
    await serial.command('sh head -c 200000000 /dev/zero >/tmp/fill & echo filling=$?', /filling=0/, GUEST_MS)
    await expectDiagnosis(context, vm, /^limited waits for memory \d+ % of the time: \S+ is short of free memory\.$/)
    await context.run(`cd ${group} && echo max >memory.high`)
    await expectDiagnosis(context, vm, /^No bottleneck found for limited\.$/)
    await context.act(vm.id, 'stop')
  })
}

onSavedHost({ title: 'a busy guest', name: 'cpu-limit', stages: [controlGroupsStage] })
