import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { HOST_NAME } from '../../system/context.ts'
import { APP, eventually, LONG, OUTSIDE, type RoutedSite } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import { FIRST_ADDRESS } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

export const LAN = { subnet: '192.168.50.0/24', app: '192.168.50.1', web: '192.168.50.2' }
/** In a VLAN of the guests. */
export const TAGGED = { app: '192.168.57.1', web: '192.168.57.2' }
/** No adapter has it, as with a nested VM. */
const NESTED_MAC = '02:00:00:50:00:02'
const DHCP_SERVER = [
  'interface eth1',
  'start 192.168.50.100',
  'end 192.168.50.110',
  'option subnet 255.255.255.0',
  'lease_file /tmp/leases',
  `static_lease ${NESTED_MAC} ${LAN.web}`,
  `boot_file http://${LAN.app}:8080/cgi-bin/boot`,
]

/** Gives both guests another adapter, which they call `device`. */
export async function connectGuests(hosts: ContainerHosts, site: RoutedSite, networkId: string, device: string) {
  for (const name of ['web', 'app']) {
    await hosts.api.post(`/api/v1/vms/${name}/nics`, { networkId, model: 'virtio' })
    await eventually(() => site.inGuest(name, `ip link set ${device} up && echo ready`)).toBe('ready')
  }
}

export const southboundRows = (table: string, ...where: unknown[]) =>
  `ovsdb-client query unix:/run/ovn/databases.sock '${JSON.stringify(['OVN_Southbound', { op: 'select', table, where }])}'`

/** `app` becomes the gateway and DHCP server of the layer-2 overlay `lan`, for guests on the other host. */
export function layer2Stage(hosts: ContainerHosts, site: RoutedSite): void {
  it('let a guest serve DHCP in a layer-2 overlay, to a MAC address that both hosts learn', LONG, async () => {
    const body = { name: 'lan', config: { type: 'layer2' } }
    expect((await hosts.api.call('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })).status).toBe(201)
    await connectGuests(hosts, site, 'lan', 'eth1')
    await site.inGuest('app', `printf '${DHCP_SERVER.join('\\n')}\\n' >/tmp/dhcp.conf; touch /tmp/leases`)
    await site.inGuest('app', `ip address add ${LAN.app}/24 dev eth1; udhcpd /tmp/dhcp.conf`)
    await site.inGuest('web', `ip link set eth1 address ${NESTED_MAC}`)
    await eventually(() => site.inGuest('web', 'udhcpc -i eth1 -s /dhcp.sh -n -q')).toContain(
      `lease of ${LAN.web} obtained`,
    )
    await eventually(() => site.dial('app', LAN.web, 22)).toBe('web')
    for (const host of hosts.all)
      await eventually(async () => (await host.sh(southboundRows('FDB'))).output).toContain(NESTED_MAC)
  })

  it('let that guest be the gateway', LONG, async () => {
    await site.change({ routes: [{ destination: LAN.subnet, nextHop: APP }] })
    await site.inGuest('web', `ip route add ${OUTSIDE.gateway} via ${LAN.app}`)
    expect(await site.pings('web', OUTSIDE.gateway)).toBe(false)
    await site.inGuest('app', 'echo 1 >/proc/sys/net/ipv4/ip_forward')
    await eventually(() => site.pings('web', OUTSIDE.gateway)).toBe(true)
  })

  it('carry its VLANs, with packets of 1500 bytes', LONG, async () => {
    // Unlike WireGuard, the cable that stands in for it does not fragment.
    for (const host of hosts.all) await host.sh('ovs-vsctl set Interface mesh0 mtu_request=1600')
    for (const address of [FIRST_ADDRESS, BRAVO.address])
      execFileSync('ip', ['link', 'set', `mesh-${address.split('.')[3]}`, 'mtu', '1600'])
    for (const [name, address] of Object.entries(TAGGED))
      await site.inGuest(name, `vconfig add eth1 7; ifconfig eth1.7 ${address} up`)
    expect(await site.inGuest('web', 'cat /sys/class/net/eth1.7/mtu')).toBe('1500')
    await eventually(() => site.pings('web', `-s 1472 ${TAGGED.app}`)).toBe(true)
  })

  it('boot a VM from that guest', LONG, async () => {
    const script = '/tmp/www/cgi-bin/boot'
    const record = 'echo $HTTP_USER_AGENT $REMOTE_ADDR >/tmp/booted; echo'
    await site.inGuest('app', `printf '#!/bin/sh\\n${record}' >${script}; chmod +x ${script}`)
    await site.context.createVm({
      name: 'diskless',
      hostId: site.hostId(HOST_NAME) ?? '',
      memoryMiB: 128,
      disks: [],
      nics: [{ networkId: 'lan', model: 'virtio' }],
      bootOrder: ['network'],
      start: true,
    })
    await eventually(() => site.inGuest('app', 'cat /tmp/booted')).toMatch(/^iPXE.* 192\.168\.50\.1\d\d$/)
    await hosts.api.post('/api/v1/vms/diskless/actions/stop')
  })
}
