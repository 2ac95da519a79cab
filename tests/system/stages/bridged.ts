import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { createInBrowser } from '../../lib/flows.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

/** The addresses in QEMU's user network: its DHCP server, and the router that responds to `ping`. */
const SEGMENT = /addr=(10\.0\.2\.\d+)\s/
const ROUTER = '10.0.2.2'

/** A guest on the network of the appliance itself: its address comes from that network, not from the appliance. */
export function bridgedStage(context: StageContext): void {
  describe('a guest on the bridged network', () => {
    let vm: Vm

    it('is created in the wizard, with its adapter in the bridge of the uplink', async () => {
      await createInBrowser(
        context.visitor,
        {
          name: 'wired',
          source: 'ISO',
          image: 'guest-iso',
          memoryMiB: 256,
          diskGiB: 1,
          network: 'uplink',
          firmware: 'BIOS',
          start: true,
        },
        TASK_MS,
      )
      vm = await context.vm('wired')
      await context.expectPower(vm, 'running')
      const { state } = await context.network('uplink')
      const [card] = (await context.virsh(`domiflist ${vm.id}`)).split(/\s+/)
      expect((await context.run(`ovs-vsctl list-ports ${state.bridge}`)).split(/\s+/)).toContain(card)
      expect(await context.run(`ovs-vsctl get Port ${card} tag`), 'only untagged traffic').toBe('0')
    }, 300_000)

    it("has an address in the appliance's own segment, and connects to the router and the appliance, which connects to it", async () => {
      using serial = await guestConsole(context, vm)
      await serial.expect(/LQX-GUEST-ADDRESS \S+\s/, GUEST_MS)
      const [, address = ''] = await serial.command('addr', SEGMENT)
      const own = await context.run(`ip -4 -o route get ${ROUTER} | sed 's/.* src \\([0-9.]*\\).*/\\1/'`)
      expect(own).toMatch(/^10\.0\.2\.\d+$/)
      expect(address).not.toBe(own)
      await serial.command(`ping ${ROUTER}`, /ping=ok/)
      await serial.command(`ping ${own}`, /ping=ok/)
      await context.run(`ping -c 1 -W 10 ${address}`)
    })

    it('is not in the NAT network', async () => {
      const nat = await context.network('nat')
      const leases = await context.api.get<{ items: { mac: string }[] }>(`/api/v1/networks/${nat.id}/leases`)
      expect(leases.items.map(lease => lease.mac)).not.toContain(vm.config.nics[0]?.mac)
      await context.act(vm.id, 'stop')
      await context.expectPower(vm, 'off')
    })
  })
}
