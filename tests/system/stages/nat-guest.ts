import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { LAST_NOTE } from './outside.ts'

/** Leaves the VM that the reboot expects: "guest", off, with the last note on its disk. */
export function natGuestStage(context: StageContext): void {
  describe('a guest on the NAT network', () => {
    it("runs under KVM, and gets its address and reaches its gateway through the kernel's switch", async () => {
      const network = await context.network('nat')
      const vm = await context.createVm({
        name: 'guest',
        disks: [{ sizeGiB: 1, imageId: (await context.image('guest-disk')).id, bus: 'virtio' }],
        nics: [{ networkId: network.id, model: 'virtio' }],
        start: true,
      })
      expect(await context.virsh(`dumpxml ${vm.id}`)).toContain("<domain type='kvm'")
      using serial = await guestConsole(context, vm)
      const leased = async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.addresses[0]
      const address = await until('the API knows its address', leased, { deadlineMs: GUEST_MS, everyMs: 1000 })
      await serial.command('addr', new RegExp(`addr=${address.replaceAll('.', '\\.')}`))
      await serial.command(`ping ${network.state.gateway}`, /ping=ok/)
      await serial.command(`write ${LAST_NOTE}`, /stored/)
      await context.act(vm.id, 'stop')
      await context.expectPower(vm, 'off')
    })
  })
}
