import { beforeAll, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { HOST_NAME } from '../system/context.ts'
import { APP, eventually, OUTSIDE, routedSite, UPLINK, WEB } from '../system/routed-site.ts'
import { ipv6Stage } from '../system/stages/ipv6.ts'
import { filteredBalancerStage } from '../system/stages/load-balancers.ts'
import { vpnStage } from '../system/stages/vpn.ts'
import { addWitnessStage } from '../system/stages/witness.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { hostNetworkStages } from './lab/host-networks.ts'
import { onContainers } from './lab/suite.ts'
import { addStorageSwitch } from './lab/switches.ts'

beforeAll(addStorageSwitch)

/** Host networks, then a guest on each of two hosts in overlay networks behind a router. overlay.test.ts adds the faults. */
onContainers('two hosts with a router', { name: 'routed', tolerated: [FLOWS_AT_EXIT] }, hosts => {
  const hostNetworks = hostNetworkStages(hosts)
  const site = routedSite(hosts)

  hostNetworks.standalone()
  it('form a cluster', async () => await hosts.bootAndJoin(BRAVO))
  hostNetworks.inCluster()

  it('keep overlay networks apart until the router connects them', async () => {
    await site.build()
    await eventually(() => site.pings('web', OUTSIDE.gateway)).toBe(true)
    expect(await site.pings('web', APP)).toBe(false)
    await hosts.api.post('/api/v1/routers', { name: 'edge', networkIds: ['front', 'back'] })
    await eventually(() => site.dial('web', APP, 22)).toBe('app')
    await eventually(() => site.verdict(WEB, APP, 22)).toBe('passes')
    await eventually(() => site.inGuest('web', 'nslookup -type=a app.internal 10.90.1.1')).toContain(`Address: ${APP}`)
  })

  it('block a MAC address that an adapter does not have, and show it', async () => {
    const { id, mac } = site.vmOf('app').config.nics[0] ?? expect.fail('app has no network adapter')
    const address = '52:54:00:bb:00:01'
    await site.inGuest(
      'app',
      `ip link set eth0 address ${address}; ping -c 1 -W 1 ${WEB}; ip link set eth0 address ${mac}`,
    )
    await eventually(() => hosts.list(`network-adapters?id=${id}`)).toMatchObject([{ blockedAddresses: [{ address }] }])
  })

  it('let clients reach a floating address and a forwarded port', async () => {
    await site.change({
      uplink: UPLINK,
      preferredHostId: site.hostId(HOST_NAME),
      floatingIps: [{ address: OUTSIDE.floating, vmId: 'web' }],
      portForwards: [{ port: 2222, vmId: 'app', targetPort: 22 }],
    })
    await site.untilActiveOn(HOST_NAME)
    await eventually(() => site.getFromOutside(OUTSIDE.floating, 8080, '/cgi-bin/peer')).toBe(OUTSIDE.client)
    await eventually(() => site.dialFromOutside(OUTSIDE.router, 2222)).toBe('app')
  })

  ipv6Stage(hosts, site)
  vpnStage(hosts, site)
  filteredBalancerStage(hosts, site)

  it('share a pool', async () => {
    const { source } = await hosts.startNfs()
    await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source }), BUSY_MS)
  })
  addWitnessStage(hosts)
})
