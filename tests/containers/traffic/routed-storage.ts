import { execFileSync } from 'node:child_process'
import { expect, it, onTestFinished } from 'vitest'
import { HOST_NAME } from '../../system/context.ts'
import { withFrozen } from '../../system/frozen.ts'
import { hostNetworksOf } from '../../system/host-network-changes.ts'
import { eventually, LONG } from '../../system/routed-site.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { startPeer } from './peer.ts'
import { ADDRESSES, type TrafficSite } from './site.ts'
import { tcp, verdictsOf } from './verdicts.ts'

export const ARRAY = '10.31.0.5'
export const ROUTE = { destination: '10.31.0.0/24', gateway: '10.30.0.1' }
export const NETWORK = {
  name: 'storage',
  purposes: ['storage'],
  subnet: '10.30.0.0/24',
  hosts: [
    { hostId: HOST_NAME, address: '10.30.0.11' },
    { hostId: BRAVO.name, address: '10.30.0.12' },
  ],
}
export const CALL_ARRAY = `timeout 2 bash -c 'exec 3<>/dev/tcp/${ARRAY}/80; echo request 1 >&3; head -n 1 <&3'`

/** A server behind a router, until the test ends. It has no route back yet. */
export function startArray() {
  const [router, array] = [startPeer('san-router', ROUTE.gateway), startPeer('array', ARRAY)]
  for (const peer of [router, array]) onTestFinished(() => void peer.stop())
  router.plugIntoLan()
  router.ip(`link add eth1 up type veth peer eth0 netns ${array.namespace}`, 'address add 10.31.0.1/24 dev eth1')
  execFileSync('nsenter', [`--net=${router.namespace}`, 'tee', '/proc/sys/net/ipv4/ip_forward'], { input: '1' })
  array.ip('link set eth0 up', `address add ${ARRAY}/24 dev eth0`)
  return array
}

export function routedStorageStage(hosts: ContainerHosts, site: TrafficSite): void {
  const api = hostNetworksOf(() => hosts.api)
  const callArray = async (host: string) => (await site.machine(host).sh(CALL_ARRAY)).output

  it('reaches storage behind a router through the storage network only', LONG, async () => {
    const array = startArray()
    await api.apply({ networks: [{ ...NETWORK, routes: [ROUTE] }] })
    await eventually(() => api.findings(ARRAY)).toMatchObject([
      { message: expect.stringContaining(`route back to ${NETWORK.subnet}`) },
    ])
    array.ip('route add default via 10.31.0.1')
    await eventually(() => api.findings(ARRAY)).toEqual([])
    for (const { hostId, address } of NETWORK.hosts)
      await eventually(() => callArray(hostId)).toContain(`array ${address}`)
    await site.change({ uplink: null, loadBalancers: [] })
    await verdictsOf(site).passes('web', tcp(ADDRESSES.client), { source: hosts.first.address })
    await verdictsOf(site).isBlocked('web', tcp(ARRAY))

    await withFrozen(site.context, 'limiquantixd', async () => {
      await site.context.run(`ip route delete ${ROUTE.destination}`)
      expect((await hosts.first.sh(`bash -c 'echo >/dev/udp/${ARRAY}/80' 2>&1`)).output).toContain(
        'Operation not permitted',
      )
    })
    await eventually(() => callArray(HOST_NAME)).toContain('array 10.30.0.11')

    await api.apply({ networks: [NETWORK] })
    for (const host of hosts.all)
      expect((await host.sh('ip route; nft list ruleset')).output).not.toContain(ROUTE.destination)
  })
}
