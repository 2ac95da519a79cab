import { expect, it } from 'vitest'
import { succeeds } from '../../../mgmt/src/core/lib/succeeds.ts'
import { exec } from '../../../mgmt/src/system/exec.ts'
import { eventually, LONG, OUTSIDE, UPLINK } from '../../system/routed-site.ts'
import { ADDRESSES, INTERNAL, type PeerName, type TrafficSite } from './site.ts'
import { tcp, udp, verdictsOf } from './verdicts.ts'

/** Enough that a load balancer without affinity gives some to each of two backends. */
const CONNECTIONS = 20
const APP = ADDRESSES['app-2']

/** Of the ports on which peers listen, 22 is just below them, and 5432 is their last. */
const rangesTo = (vmId: string) => ['tcp', 'udp'].map(protocol => ({ protocol, port: 23, lastPort: 5432, vmId }))

export function rangesAndAffinityStage(site: TrafficSite): void {
  const { passes, isBlocked } = verdictsOf(site)

  it('forwards ranges of ports, and moves their UDP flows to another VM', LONG, async () => {
    await site.change({ portForwards: rangesTo('app-1') })
    const flow = await site.openFlows('client', { ...udp(OUTSIDE.router), sourcePort: 80 })
    await eventually(flow).toMatchObject([{ name: 'app-1' }])
    await site.change({ portForwards: rangesTo('app-2') })
    await eventually(flow).toMatchObject([{ name: 'app-2' }])
    for (const service of [tcp(OUTSIDE.router), tcp(OUTSIDE.router, 5432), udp(OUTSIDE.router, 5432)])
      await passes('client', service, { name: 'app-2', source: ADDRESSES.client })
    await isBlocked('client', tcp(OUTSIDE.router, 22))
    for (const from of ['web', 'app-1', 'app-2'] as const)
      await passes(from, tcp(OUTSIDE.router), { name: 'app-2', source: OUTSIDE.router })
    await passes('web', { ...udp(ADDRESSES.client), sourcePort: 80 }, { name: 'client' })
  })

  it('sends all connections of a client to one backend with session affinity', LONG, async () => {
    for (const name of ['app-1', 'app-2'] as const) await site.tag(name, ['pool'])
    const clients = [
      ['web', INTERNAL],
      ['client', OUTSIDE.balancer],
    ] as const
    const responders = async (from: PeerName, address: string) => {
      const replies = await Promise.all(
        Array.from({ length: CONNECTIONS }, () => site.peer(from).call('probe', tcp(address))),
      )
      return [...new Set(replies.map(reply => reply?.name ?? 'nobody'))].sort().join()
    }
    for (const sessionAffinity of [false, true]) {
      // A health check that times out on a busy machine would leave one backend too.
      const common = { port: 80, tags: ['pool'], check: { type: 'none' }, sessionAffinity }
      await site.change({
        loadBalancers: clients.map(([from, address]) => ({ name: `for-${from}`, address, ...common })),
      })
      for (const [from, address] of clients)
        await eventually(() => responders(from, address)).toMatch(sessionAffinity ? /^app-.$/ : /^app-1,app-2$/)
    }
  })
}

export function routedUplinkStage(site: TrafficSite): void {
  const { passes, isBlocked } = verdictsOf(site)

  it('routes in both directions without NAT, but not to the hosts or internal load balancers', LONG, async () => {
    site.peer('client').ip(`route add 10.90.0.0/16 via ${OUTSIDE.router}`)
    await isBlocked('client', tcp(APP))
    await site.change({ uplink: { ...UPLINK, nat: false } })
    for (const name of ['web', 'app-2'] as const) {
      await passes('client', tcp(ADDRESSES[name]), { name, source: ADDRESSES.client })
      await passes(name, udp(ADDRESSES.client), { source: ADDRESSES[name] })
    }
    await isBlocked('client', tcp(INTERNAL))
    const pings = (address: string) =>
      succeeds(exec('nsenter', [`--net=${site.peer('client').namespace}`, 'busybox', 'ping', '-c1', '-W2', address]))
    await eventually(() => pings(APP)).toBe(true)
    expect(await pings('10.90.2.1')).toBe(false)
  })

  it('still has floating addresses, forwards and load balancers without NAT', LONG, async () => {
    await site.change({
      floatingIps: [{ address: OUTSIDE.floating, vmId: 'app-1' }],
      portForwards: [...rangesTo('app-2'), { port: 22, vmId: 'app-2' }],
    })
    for (const from of ['client', 'web', 'app-1'] as const) {
      await passes(from, tcp(OUTSIDE.floating), { name: 'app-1' })
      for (const port of [22, 80]) await passes(from, tcp(OUTSIDE.router, port), { name: 'app-2' })
      await passes(from, tcp(OUTSIDE.balancer))
    }
    await passes('app-1', tcp(ADDRESSES.client), { source: OUTSIDE.floating })
    await passes('client', tcp(ADDRESSES['app-1']), { name: 'app-1' })
  })

  it('closes its networks again with NAT', LONG, async () => {
    const open = await site.openFlows('client', tcp(APP))
    await eventually(open).toMatchObject([{ name: 'app-2' }])
    await site.change({ uplink: UPLINK, floatingIps: [], portForwards: [], loadBalancers: [] })
    await passes('app-2', tcp(ADDRESSES.client), { source: OUTSIDE.router })
    await eventually(open).toEqual([null])
  })
}
