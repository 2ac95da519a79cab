import { expect, it } from 'vitest'
import { HOST_NAME } from '../../../system/context.ts'
import { APP, distinct, eventually, LONG, OUTSIDE, repeated, UPLINK, WEB } from '../../../system/routed-site.ts'
import type { ContainerHosts } from '../../lab/container-hosts.ts'
import { type Guest, type GuestSite, HTTP, PRIMARY, SECONDARY, SEGMENT } from './site.ts'

const DHCP_OPTIONS = {
  domain: 'corp.example',
  searchDomains: ['shop.example', 'lab.example'],
  bootServer: PRIMARY,
  bootFile: `http://${PRIMARY}:${HTTP}/cgi-bin/boot`,
}
const BALANCERS = [
  { from: 'client', address: OUTSIDE.balancer },
  { from: 'primary', address: '198.51.100.100' },
] as const

export function guestRoutingStage(hosts: ContainerHosts, site: GuestSite): void {
  const { addresses, inGuest, passes, isBlocked } = site
  const writeScript = (guest: Guest, path: string, line: string) =>
    inGuest(guest, `printf '#!/bin/sh\\n${line}' >${path}; chmod +x ${path}`)

  it('route through the chosen gateway, while a guest has the first address of the subnet', LONG, async () => {
    for (const guest of ['primary', 'secondary'])
      expect(await inGuest(guest, 'ip route')).toContain(`default via ${SEGMENT.gateway} `)
    await passes('primary', WEB, HTTP, 'web')
    await passes('secondary', APP, HTTP, 'app')
    for (const from of ['web', 'secondary'] as const) await passes(from, PRIMARY, HTTP, 'primary')
  })

  it('keep their addresses and accept connections from outside only while the uplink has no NAT', LONG, async () => {
    const expectNat = async () => {
      await passes('primary', addresses.client, HTTP, 'client', OUTSIDE.router)
      await isBlocked('client', PRIMARY, HTTP)
    }
    await expectNat()
    await site.change({ uplink: { ...UPLINK, nat: false } })
    await passes('primary', addresses.client, HTTP, 'client')
    await passes('client', PRIMARY, HTTP, 'primary')
    await passes('client', SECONDARY, HTTP, 'secondary')
    await site.change({ uplink: UPLINK })
    await expectNat()
  })

  it('are reached on each port of a forwarded range, but not on the ports next to it', LONG, async () => {
    const [first, last] = [HTTP + 1, HTTP + 3]
    await site.change({ portForwards: [{ port: first, lastPort: last, vmId: 'app' }] })
    for (let port = first; port <= last; port++) await passes('client', OUTSIDE.router, port, 'app')
    await passes('web', OUTSIDE.router, last, 'app', OUTSIDE.router)
    for (const port of [first - 1, last + 1]) {
      await passes('web', APP, port, 'app')
      await isBlocked('client', OUTSIDE.router, port)
    }
    await site.change({ portForwards: [] })
    await isBlocked('client', OUTSIDE.router, first)
  })

  it('stay with one backend only while a load balancer has session affinity', LONG, async () => {
    // Without affinity, one series could still reach a single backend by chance while it is polled.
    const responders = async (from: Guest, address: string) => {
      const series = repeated(`nc -w 2 ${address} 22 </dev/null`)
      return distinct(await inGuest(from, `${series}; ${series}`)).join()
    }
    for (const sessionAffinity of [false, true, false]) {
      // A health check that times out on a busy machine would leave one backend too.
      const common = { port: 22, tags: ['pool'], check: { type: 'none' }, sessionAffinity }
      await site.change({
        loadBalancers: BALANCERS.map(({ from, address }) => ({ name: `for-${from}`, address, ...common })),
      })
      for (const { from, address } of BALANCERS)
        await eventually(() => responders(from, address)).toMatch(sessionAffinity ? /^(app|web)$/ : /^app,web$/)
    }
    await site.change({ loadBalancers: [] })
  })

  it('get the domain, search list and boot file of their own network only', LONG, async () => {
    const offeredTo = async (guest: Guest) => {
      await writeScript(guest, '/tmp/show', '[ $1 != bound ] || echo "$domain|$search|$siaddr|$bootfile"')
      return await inGuest(guest, 'udhcpc -i eth0 -n -q -O search -O bootfile -s /tmp/show 2>/dev/null')
    }
    await hosts.api.change('PATCH', '/api/v1/networks/segment', { config: { ...SEGMENT, ...DHCP_OPTIONS } })
    for (const guest of ['primary', 'secondary'] as const)
      await eventually(() => offeredTo(guest)).toBe(
        `corp.example|corp.example shop.example lab.example internal|${PRIMARY}|${DHCP_OPTIONS.bootFile}`,
      )
    await eventually(() => offeredTo('app')).toBe('internal|||')
  })

  it('serve that boot file to a VM on the other host', LONG, async () => {
    await writeScript('primary', '/tmp/www/cgi-bin/boot', 'echo $REMOTE_ADDR $HTTP_USER_AGENT >/tmp/booted; echo')
    await site.createGuest('diskless', HOST_NAME, 'segment', { cdromImageId: null, bootOrder: ['network'] })
    await eventually(() => inGuest('primary', 'cat /tmp/booted')).toContain('198.51.100.3 iPXE')
    await site.context.act(site.vmOf('diskless').id, 'stop')
  })
}
