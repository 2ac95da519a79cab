import { it } from 'vitest'
import { taskDone } from '../../lib/tasks.ts'
import { eventually, LONG, OUTSIDE } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import type { Reply, Service } from './peer.child.ts'
import { ADDRESSES, INTERNAL, type PeerName, type TrafficSite } from './site.ts'
import { tcp, udp } from './verdicts.ts'

/** Enough that a load balancer gives some to each of two backends. */
const FLOWS = 20
const NOTHING = { floatingIps: [], portForwards: [], loadBalancers: [] }
const BOTH = ['app-1', 'app-2']

const namesIn = (replies: readonly Reply[]) => [...new Set(replies.map(reply => reply?.name ?? 'nobody'))].sort()
const expectResponders = (flows: () => Promise<Reply[]>, ...names: string[]) =>
  eventually(async () => namesIn(await flows())).toEqual(names)

/** Connections that were opened before the last change reached all hosts may have gone elsewhere, and are replaced. */
async function establish(site: TrafficSite, from: PeerName, service: Service, ...names: string[]) {
  let flows = async (): Promise<Reply[]> => []
  await eventually(async () => {
    flows = await site.openFlows(from, service, names.length > 1 ? FLOWS : 1)
    return namesIn(await flows())
  }).toEqual(names)
  return flows
}

const balancer = (protocol: string, address = INTERNAL) => ({
  name: `${protocol}-pool`,
  address,
  protocol,
  port: 80,
  tags: ['pool'],
})

/** Forwards, floating addresses and load balancers that change while their connections are open. */
export function changedTranslationsStage(site: TrafficSite): void {
  it('moves UDP flows off a backend that fails, and ends the TCP connections of one that leaves', LONG, async () => {
    for (const name of ['app-1', 'app-2'] as const) await site.tag(name, ['pool'])
    await site.change({ ...NOTHING, loadBalancers: [balancer('udp'), balancer('tcp')] })
    for (const name of ['udp-pool', 'tcp-pool']) await eventually(() => site.healthyOf(name)).toEqual(BOTH)
    const datagrams = await establish(site, 'web', udp(INTERNAL), ...BOTH)
    const streams = await establish(site, 'web', tcp(INTERNAL), ...BOTH)

    await site.peer('app-2').call('setUdpServer', 80, false)
    await expectResponders(datagrams, 'app-1')
    await expectResponders(streams, ...BOTH)
    await site.peer('app-2').call('setUdpServer', 80, true)
    await site.tag('app-2', [])
    await expectResponders(streams, 'app-1', 'nobody')
  })

  it('lets a VM connect out from a forwarded port, and still moves that port to another VM', LONG, async () => {
    const forward = (vmId: string) => site.change({ ...NOTHING, portForwards: [{ protocol: 'udp', port: 22, vmId }] })
    await forward('app-1')
    // OVN 25.03.2 no longer reverses SNAT for the port of a load balancer, so this guards an update of OVN.
    const outbound = await site.openFlows('app-1', { ...udp(ADDRESSES.client, 22), sourcePort: 22 })
    await expectResponders(outbound, 'client')
    const inbound = await site.openFlows('client', { ...udp(OUTSIDE.router, 22), sourcePort: 22 })
    await expectResponders(inbound, 'app-1')
    await forward('app-2')
    await expectResponders(inbound, 'app-2')
    await expectResponders(outbound, 'client')
  })

  it('ends the connections of a floating address that moves, but no others', LONG, async () => {
    const float = (vmId: string) => site.change({ ...NOTHING, floatingIps: [{ address: OUTSIDE.floating, vmId }] })
    const unaffected = await establish(site, 'app-1', tcp(ADDRESSES.client), 'client')
    await float('web')
    const datagrams = await establish(site, 'client', udp(OUTSIDE.floating), 'web')
    const stream = await establish(site, 'client', tcp(OUTSIDE.floating), 'web')
    await float('app-1')
    await expectResponders(datagrams, 'app-1')
    await expectResponders(stream, 'nobody')
    await expectResponders(unaffected, 'client')
  })
}

/** `app-1` calls its own services through the router. Migrates it to the second host. */
export function hairpinStage(hosts: ContainerHosts, site: TrafficSite): void {
  const services = [tcp(INTERNAL), udp(INTERNAL), tcp(OUTSIDE.router), tcp(OUTSIDE.floating)]

  it('lets a VM in a security group call its own load balancer, forward and floating address', LONG, async () => {
    await site.tag('app-1', ['pool'])
    await site.tag('app-2', [])
    await site.change({
      floatingIps: [{ address: OUTSIDE.floating, vmId: 'app-1' }],
      portForwards: [{ port: 80, vmId: 'app-1' }],
      loadBalancers: [balancer('udp'), balancer('tcp')],
    })
    const rules = [{ direction: 'inbound', peer: { type: 'addresses', cidrs: [OUTSIDE.router] } }]
    await hosts.api.post('/api/v1/security-groups', { name: 'closed', vmIds: ['app-1'], rules })
    await site.untilFiltered('app-1', 'enforced')
    for (const service of [...services, { ...udp(INTERNAL), sourcePort: 80 }]) {
      await eventually(() => site.peer('app-1').call('probe', service)).toMatchObject({ name: 'app-1' })
      await eventually(() => site.trace('app-1', service)).toMatchObject({ verdict: 'passes' })
    }
    await eventually(() => site.peer('web').call('probe', tcp(INTERNAL))).toBeNull()
    // It comes from the router's address, and must not be taken for a connection to the forward.
    const fromWeb = () => site.peer('web').call('probe', tcp(OUTSIDE.floating))
    await eventually(fromWeb).toEqual({ name: 'app-1', source: OUTSIDE.router })
  })

  it('keeps the connections of a VM to itself through a live migration', LONG, async () => {
    const flows = []
    for (const address of [INTERNAL, OUTSIDE.router]) flows.push(await establish(site, 'app-1', tcp(address), 'app-1'))
    const move = { hostId: site.hostId(BRAVO.name), live: true }
    await taskDone(hosts.api, await hosts.api.post('/api/v1/vms/app-1/actions/migrate', move), BUSY_MS)
    await site.peer('app-1').replaceGuest(site.machine(BRAVO.name), await site.vm('app-1'))
    await eventually(() => site.peer('app-1').call('hearsItself')).toMatchObject({ name: 'app-1' })
    for (const flow of flows) await expectResponders(flow, 'app-1')
    await hosts.api.change('PATCH', '/api/v1/security-groups/closed', { vmIds: [] })
  })
}
