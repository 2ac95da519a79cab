import { expect, it } from 'vitest'
import { MESH } from '../../mgmt/src/network/overlay/overlay.rules.ts'
import { HOST_NAME } from '../system/context.ts'
import { APP, eventually, LONG, OUTSIDE, routedSite, UPLINK } from '../system/routed-site.ts'
import { ipv6Stage } from '../system/stages/ipv6.ts'
import { filteredBalancerStage } from '../system/stages/load-balancers.ts'
import { vpnStage } from '../system/stages/vpn.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

/** More than fits between the hosts, so WireGuard has to fragment. */
const MTU = 1500
const PINGS = 20
/** With the headers of IPv4 and ICMP, the largest packet. */
const PING_BYTES = MTU - 28

/** Only what containers cannot show: the kernel's datapath, connection tracking and WireGuard. */
onKernelHosts('two hosts', { name: 'overlay', others: [BRAVO] }, hosts => {
  const site = routedSite(hosts, { mtu: MTU })

  it('form a cluster', async () => await hosts.joinNew(BRAVO))

  it('let guests in overlay networks reach the outside, but not the other host', LONG, async () => {
    await site.build()
    expect(await site.context.run('ovs-appctl dpif/show')).toContain('system@ovs-system')
    await eventually(() => site.pings('web', OUTSIDE.gateway)).toBe(true)
    expect(await site.pings('web', BRAVO.address)).toBe(false)
  })

  it('route between the guests through the encrypted tunnel, and translate addresses', LONG, async () => {
    const floatingIps = [{ address: OUTSIDE.floating, vmId: 'app' }]
    await hosts.api.post('/api/v1/routers', {
      name: 'edge',
      networkIds: ['front', 'back'],
      uplink: UPLINK,
      floatingIps,
    })
    await site.untilActiveOn(HOST_NAME)
    await eventually(() => site.pings('web', APP)).toBe(true)
    const sent = async () => Number((await site.context.run(`wg show ${MESH} transfer`)).split(/\s+/)[2])
    const before = await sent()
    await eventually(() => site.inGuest('web', `ping -q -A -c ${PINGS} -s ${PING_BYTES} ${APP}`)).toContain(
      ', 0% packet',
    )
    expect((await sent()) - before).toBeGreaterThan(PINGS * PING_BYTES)
    await eventually(() => site.inGuest('web', `nslookup ${APP} 10.90.1.1`)).toContain('name = app.internal')
    await eventually(() => site.getFromOutside(OUTSIDE.floating, 8080, '/cgi-bin/peer')).toBe(OUTSIDE.client)
    await eventually(() => site.pings('web', OUTSIDE.client)).toBe(true)
  })

  it('pass offloaded TCP segments through the gateway', LONG, async () => {
    const unreachables = () => site.inGuest('app', "awk '/^Icmp: [0-9]/ { print $5 }' /proc/net/snmp")
    const before = await unreachables()
    expect(before).toMatch(/^\d+$/)
    await site.downloadFromApp(OUTSIDE.floating)
    expect(await unreachables()).toBe(before)
  })

  it('limit broadcasts', LONG, site.expectBroadcastsMetered)

  ipv6Stage(hosts, site)
  vpnStage(hosts, site)
  filteredBalancerStage(hosts, site)
})
