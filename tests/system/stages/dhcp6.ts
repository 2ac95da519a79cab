import { expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { addresses6Of } from '../../../mgmt/src/network/overlay/ipv6/ipv6.rules.ts'
import { controlsOf } from '../../lib/controls.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import type { StageContext } from '../context.ts'
import { agentResponds, runInGuest } from '../guest-agent.ts'
import { buildGuest } from '../guest-images.ts'
import { eventually, LONG, UPLINK } from '../routed-site.ts'

const subnet6 = '2001:db8:1:1::/64'

/** IPv6 from the browser to a Debian guest, whose network settings are those that cloud-init gets by default. */
export function dhcp6Stage(context: StageContext): void {
  const { click, fill } = controlsOf(context)
  const dialog = () => context.visitor.page.getByRole('dialog')
  const submit = () =>
    dialog()
      .getByRole('button', { name: /^Create/ })
      .click()
  let vm: Vm
  const inGuest = (command: string) => runInGuest(context, vm.id, command)
  const address = () => addresses6Of({ subnet6 }, vm.config.nics[0] ?? expect.fail()).join()
  const untilLeased = () => eventually(() => inGuest('ip -6 address show eth0')).toContain(`${address()}/128`)

  it('is entered in the browser', async () => {
    await context.visitor.page.goto('/networks')
    await click('Create network')
    await dialog().getByLabel(/^Name/).fill('dual')
    await dialog().getByText('Overlay', { exact: true }).click()
    await fill('IPv6 prefix', '2001:db8::/48')
    await submit()
    await dialog().getByText('Enter a global or unique local /64 prefix').waitFor()
    await fill('IPv6 prefix', '2001:0DB8:1:1::')
    await context.visitor.screenshot('network with IPv6')
    await submit()
    await dialog().waitFor({ state: 'detached' })
  })

  it('gives a guest its address, and no default route without a router', LONG, async () => {
    await buildGuest('cloud')
    const { id: imageId } = await uploadImage(context.api, { name: 'debian', kind: 'disk', path: GUESTS.cloud })
    vm = await context.createVm({
      name: 'debian',
      cpus: 1,
      memoryMiB: 512,
      start: true,
      disks: [{ sizeGiB: 2, imageId, bus: 'virtio' }],
      nics: [{ networkId: 'dual', model: 'virtio' }],
      cloudInit: { user: 'ada', sshKeys: [], network: null, packages: [], guestAgent: true, userData: '' },
    })
    await agentResponds(context, vm.id)
    await untilLeased()
    const routes = await inGuest('ip -6 route')
    expect([routes.includes(subnet6), routes.includes('default')], routes).toEqual([true, false])
  })

  it(
    'does so after a restart of its server, in a security group, and with a random link-local address',
    LONG,
    async () => {
      const rules = [{ direction: 'inbound', protocol: 'icmp' }]
      await context.api.post('/api/v1/security-groups', { name: 'pings', vmIds: [vm.id], rules })
      await context.run("systemctl stop 'limiquantix-dhcp6@*'")
      const setting =
        "printf '[Network]\\nIPv6LinkLocalAddressGenerationMode=random\\n' | tee -a /etc/systemd/network/*.network"
      const after = await inGuest(
        `systemctl stop 'systemd-networkd*'; ${setting}; ip link set eth0 down; ip -6 address`,
      )
      expect(after).not.toContain(address())
      await inGuest('systemctl start systemd-networkd')
      await untilLeased()
      expect(await inGuest('ip -6 address show eth0 scope link')).not.toContain('ff:fe')
    },
  )

  it('is routed by a router that is created in the browser', LONG, async () => {
    const { page } = context.visitor
    await page.goto('/routers')
    await page.getByRole('button', { name: 'Create router' }).first().click()
    await dialog().getByRole('checkbox', { name: /^dual/ }).click()
    await dialog().getByLabel('Uplink network').selectOption({ label: 'uplink (No VLAN)' })
    await dialog().getByRole('switch', { name: 'Route IPv6' }).click()
    const fields = {
      Name: 'edge',
      'External address': UPLINK.address,
      Gateway: UPLINK.gateway,
      'IPv6 address': '2001:db8::10/64',
      'IPv6 gateway': '2001:db8::1',
    }
    for (const [label, value] of Object.entries(fields)) await fill(label, value)
    await context.visitor.screenshot('router with IPv6')
    await submit()
    await dialog().waitFor({ state: 'detached' })
    await context.run(`ip address add 2001:db8::1/64 dev br-uplink nodad && ip route add ${subnet6} via 2001:db8::10`)
    await eventually(async () => (await context.machine.sh(`ping -c 1 -W 2 ${address()}`)).code).toBe(0)
  })

  it('stays when the guest gets a fixed IPv4 address in the browser', LONG, async () => {
    const fixed = `${(await context.network('dual')).state.gateway}00`
    await context.visitor.page.goto(`/vms/${vm.id}?tab=hardware`)
    await click('Declare addresses of debian on dual')
    await fill('Fixed address', fixed)
    await context.visitor.screenshot('fixed address')
    await click('Save')
    await context.visitor.page.getByText(`${fixed}, ${address()}`).first().waitFor()
    await inGuest('networkctl down eth0; networkctl up eth0')
    await eventually(() => inGuest('ip -4 address show eth0')).toContain(fixed)
    await untilLeased()
  })

  it('has its lease extended by a server that does not know it, as after a migration', LONG, async () => {
    await context.run("systemctl stop 'limiquantix-dhcp6@*'")
    const secondsLeft = async () =>
      Number(/valid_lft (\d+)/.exec(await inGuest('ip -6 address show eth0 scope global'))?.[1])
    let [before, now] = [Infinity, await secondsLeft()]
    const isCountingDown = async () => {
      ;[before, now] = [now, await secondsLeft()]
      return now <= before
    }
    await expect.poll(isCountingDown, { timeout: 700_000, interval: 5_000 }).toBe(false)
    expect([before > 30, now > 500], `${before} s, then ${now} s`).toEqual([true, true])
  })
}
