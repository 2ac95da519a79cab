import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUEST_MS, HOST_NAME, PASSWORD, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { rebooted, requestReboot } from '../host-reboot.ts'
import { expectNetworkAfterReboot } from './management-network.ts'
import { LAST_NOTE } from './outside.ts'

const LISTS = ['vms', 'volumes', 'images', 'networks', 'tokens'] as const

/** Identity and config of all resources; their state may differ after a reboot, these may not. */
async function everything(context: StageContext): Promise<unknown> {
  const parts = await Promise.all(
    LISTS.map(async kind => {
      const list = await context.api.get<{ items: { id: string; name: string; config?: unknown }[] }>(`/api/v1/${kind}`)
      return [kind, list.items.map(({ id, name, config }) => ({ id, name, config }))]
    }),
  )
  return Object.fromEntries(parts)
}

/** A port as libvirt creates it for a VM; a power failure leaves it in Open vSwitch's database, with its VLAN. */
const LEFT_PORT = 'vnet77'
const MARK = 'other_config:transient=true'

/** Every domain that libvirt knows. Its own order puts running ones first, and which ones run may have changed. */
const domainIds = async (context: StageContext) => (await context.virsh('list --all --uuid')).split(/\s+/).sort()

/** The appliance is rebooted through its API and is the same afterwards. */
export function rebootStage(context: StageContext): void {
  describe('a reboot of the appliance', () => {
    let before: unknown
    let domains: string[] = []
    let bootId = ''

    // An open page reports in the browser's console that its server is unreachable.
    beforeAll(() => context.visitor.page.goto('about:blank'))

    it('is confirmed with the name of the host', async () => {
      const vm = await context.vm('guest')
      await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { autostart: true })
      const { items } = await context.api.get<{ items: Host[] }>('/api/v1/hosts')
      const host = items[0]
      if (host === undefined) throw new Error('there is no host')
      const action = `/api/v1/hosts/${host.id}/actions/reboot`
      const wrong = await context.api.call('POST', action, { body: { confirmName: 'another' } })
      expect(wrong.status).toBeGreaterThanOrEqual(400)
      expect(wrong.status).toBeLessThan(500)
      await context.run(`ovs-vsctl --no-wait add-port br-uplink ${LEFT_PORT} tag=7 ${MARK}`)
      before = await everything(context)
      domains = await domainIds(context)
      bootId = await requestReboot(context)
    })

    it('completes, and the certificate is the same', async () => {
      await rebooted(context, bootId)
    }, 780_000)

    it('keeps the administrator, the host name and all resources', async () => {
      expect(await context.api.get('/api/v1/setup')).toMatchObject({ required: false, hostName: HOST_NAME })
      await context.api.login(PASSWORD)
      expect(await everything(context)).toEqual(before)
      expect(await domainIds(context)).toEqual(domains)
      expect(await context.run('hostname; hostnamectl --static hostname')).toBe(`${HOST_NAME}\n${HOST_NAME}`)
    })

    it('has the confirmed management network, not the pending one', async () => {
      await expectNetworkAfterReboot(context)
    })

    it("starts the VM with autostart, and its disk contains the guest's data", async () => {
      const vm = await context.vm('guest')
      await context.expectPower(vm, 'running', GUEST_MS)
      using serial = await guestConsole(context, vm)
      // To the end of its line: the console sends it in pieces.
      const [, note] = await serial.command('read', /note=([^\r\n]*)[\r\n]/)
      expect(note).toBe(LAST_NOTE)
    })

    it('has the switch ports of the running VMs, and none of an earlier boot', async () => {
      const { output } = await context.machine.sh(`ovs-vsctl --bare --columns=name find port ${MARK}`)
      const ports = output.split(/\s+/).filter(name => name !== '')
      expect(ports).toContain((await context.virsh(`domiflist ${(await context.vm('guest')).id}`)).split(/\s+/)[0])
      expect(ports).not.toContain(LEFT_PORT)
    })

    it('leaves no failed unit', async () => {
      expect(await context.run('systemctl list-units --failed --plain --no-legend')).toBe('')
      const now = await context.api.get<Vm>(`/api/v1/vms/${(await context.vm('guest')).id}`)
      expect(now.state.problem).toBeNull()
    })
  })
}
