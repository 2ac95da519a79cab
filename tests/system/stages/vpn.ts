import { describe, expect, it } from 'vitest'
import { profileOf } from '../../../mgmt/src/network/routers/vpn/profile.rules.ts'
import type { Vpn } from '../../../mgmt/src/network/routers/vpn/vpn.schema.ts'
import { HOST_NAME } from '../context.ts'
import { APP, eventually, httpGet, LONG, OUTSIDE, type RoutedSite, WEB } from '../routed-site.ts'
import { BRAVO, type ThreeHosts } from '../three-hosts.ts'
import { vpnPeer } from '../vpn-peer.ts'

const PATH = '/api/v1/vpns/office'
const [USER, PRINTER, BALANCER] = ['10.250.0.2', '192.168.70.9', '10.90.1.101']
const BRANCH = { name: 'branch', endpoint: '10.0.2.211:4500', subnets: ['192.168.70.0/24'] }

/** A VPN on the router of `site`, whose uplink is on the first host before and afterwards. */
export function vpnStage(hosts: ThreeHosts, site: RoutedSite): void {
  describe('with a VPN', () => {
    const laptop = vpnPeer(site.context, 'laptop', '10.0.2.210')
    const branch = vpnPeer(site.context, 'branch', '10.0.2.211')
    const peers = [
      { name: 'laptop', publicKey: laptop.publicKey },
      { ...BRANCH, publicKey: branch.publicKey },
    ]
    const state = async () => (await hosts.api.get<Vpn>(PATH)).state
    const profile = (vpn: Vpn, privateKey: string) =>
      profileOf(vpn.state, vpn.config.peers.at(-1) ?? expect.fail('no peer'), privateKey)

    it('lets a user reach both guests and a load balancer, with the address of the user', LONG, async () => {
      const balancer = { name: 'intranet', address: BALANCER, port: 80, targetPort: 8080, tags: ['pool'] }
      await site.change({ loadBalancers: [balancer] })
      const body = { name: 'office', routerId: 'edge', subnet: '10.250.0.0/24', peers: peers.slice(0, 1) }
      const vpn = await hosts.api.post<Vpn>('/api/v1/vpns', body)
      await site.inGuest('app', 'seq 20000 >/tmp/www/report')
      await eventually(state).toMatchObject({ status: 'active', connections: [{ connected: false }] })
      await laptop.connect(profile(vpn, laptop.privateKey))
      for (const guest of [WEB, APP])
        await eventually(() => laptop.bash(httpGet(guest, 8080, '/cgi-bin/peer'))).toBe(USER)
      await eventually(() => laptop.bash(httpGet(APP, 8080, '/report'))).toBe('20000')
      for (const name of ['web', 'app']) await eventually(() => laptop.bash(httpGet(BALANCER, 80, '/name'))).toBe(name)
    })

    it('connects to a site that only listens, for traffic in both directions', LONG, async () => {
      const vpn = await hosts.api.change<Vpn>('PATCH', PATH, { peers })
      await eventually(async () => (await state()).problem).toContain('not connected to the site "branch"')
      await branch.connect(profile(vpn, branch.privateKey).replace(/^Endpoint.*/m, ''))
      await branch.sh(`ip address add ${PRINTER}/32 dev branch`)
      await eventually(() => site.pings('app', PRINTER)).toBe(true)
      await eventually(() => branch.pings(`-I ${PRINTER} -s 1252 ${WEB}`)).toBe(true)
    })

    it('keeps a user from other peers, from hosts, and from using another address', LONG, async () => {
      await laptop.sh(`wg set laptop peer ${(await state()).publicKey} allowed-ips 0.0.0.0/0`)
      await branch.sh(`wg set branch peer ${(await state()).publicKey} allowed-ips 0.0.0.0/0`)
      await laptop.sh(`ip route add ${OUTSIDE.client} dev laptop`)
      await laptop.sh('ip address add 10.250.0.99/32 dev eth0')
      // Counted where they would arrive: a reply may be lost for other reasons.
      const count = 'chain in { type filter hook input priority 0; ip saddr 10.250.0.0/24 counter; }'
      await site.context.run(`nft 'table ip seen { ${count}; }'`)
      const echoes = () => site.inGuest('web', "awk '/^Icmp: [0-9]/ { print $2 }' /proc/net/snmp")
      const before = await echoes()
      const targets = [PRINTER, '10.250.0.3', '10.90.1.1', '10.90.1.0', OUTSIDE.client, `-I 10.250.0.99 ${WEB}`]
      expect(await Promise.all(targets.map(laptop.pings))).toEqual(targets.map(() => false))
      expect(await site.context.run('nft list table ip seen; nft delete table ip seen')).toContain('packets 0 ')
      expect(await echoes()).toBe(before)
      await eventually(() => laptop.pings(WEB)).toBe(true)
      await eventually(state).toMatchObject({ status: 'active', connections: peers.map(() => ({ connected: true })) })
    })

    it('locks out a deleted user, and follows the uplink to another host, if any', LONG, async () => {
      await hosts.api.change('PATCH', PATH, { peers: peers.slice(1) })
      await eventually(() => laptop.pings(WEB)).toBe(false)
      await eventually(() => branch.pings(WEB)).toBe(true)
      await site.change({ preferredHostId: site.hostId(BRAVO.name) })
      await site.untilActiveOn(BRAVO.name)
      for (const guest of [WEB, APP]) await eventually(() => branch.pings(guest)).toBe(true)
    })

    it('restarts an endpoint that has ended, and leaves nothing behind when it is deleted', LONG, async () => {
      const gateway = hosts.machineOf(BRAVO)
      expect((await gateway.sh("systemctl stop 'limiquantix-vpn@*'")).code).toBe(0)
      await eventually(() => branch.pings(APP)).toBe(true)
      await hosts.api.change('DELETE', PATH)
      await site.change({ preferredHostId: null, loadBalancers: [] })
      for (const peer of [laptop, branch]) await peer.remove()
      const left = 'ovs-vsctl list-ports br-int; ls /sys/class/net /run/limiquantix/vpn /run/limiquantix-vpn'
      for (const host of new Set([hosts.first, gateway]))
        await eventually(async () => (await host.sh(left)).output).not.toContain('lqv')
      await site.untilActiveOn(HOST_NAME)
    })
  })
}
