import { expect, it } from 'vitest'
import type { Metrics } from '../../mgmt/src/core/api/common.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { setUp } from './saved-host.ts'
import { bootStage } from './stages/boot.ts'
import { firstVmStage } from './stages/first-vm.ts'
import { resourcePoolsStage } from './stages/resource-pools.ts'
import { setupStage } from './stages/setup.ts'
import { onAppliance } from './suite.ts'

/** Containers have no AppArmor, so only this shows that its profile lets a VM start. */
function confinedVmStage(context: StageContext): void {
  it('is set up by API, and starts a confined VM', async () => {
    await setUp(context.machine)
    await context.api.login(PASSWORD)
    const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const }]
    const vm = await context.createVm({ name: 'empty', memoryMiB: 64, disks, start: true })
    await context.expectPower(vm, 'running')
    expect(await context.virsh(`dominfo ${vm.id}`)).toContain(`libvirt-${vm.id} (enforcing)`)
    // Only here does a VM have a control group, from which its CPU time is read.
    const load = async () => (await context.api.get<Metrics>(`/api/v1/vms/${vm.id}/metrics`)).series.cpuPercent
    await until('its CPU is measured', async () => (await load())?.some(Boolean), {
      deadlineMs: 120_000,
      everyMs: 2_000,
    })
  })

  it('converts an upload in the sandbox, which needs namespaces of our kernel', async () => {
    const image = await uploadImage(context.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    expect(image).toMatchObject({ state: { kind: 'disk' } })
  })
}

/** The one emulated boot of `make test`: firmware, kernel and verified root. Its long variant adds a new user's first steps. */
onAppliance({
  title: 'the appliance',
  name: 'system',
  start: () => EmulatedMachine.boot('system', { hasPriority: true }),
  stages: [
    bootStage,
    ...(process.env.FULL === '1' ? [setupStage, firstVmStage, resourcePoolsStage] : [confinedVmStage]),
  ],
})
