import { describe, expect, it } from 'vitest'
import { addresses6Of } from '../../../mgmt/src/network/overlay/ipv6/ipv6.rules.ts'
import { eventually, LONG, type RoutedSite, UPLINK } from '../routed-site.ts'
import type { ThreeHosts } from '../three-hosts.ts'

const PLACES = {
  web: { network: 'front', subnet6: '2001:db8:1:1::/64' },
  app: { network: 'back', subnet6: '2001:db8:1:2::/64' },
}
/** The first host is the router of the site, and a client beyond it. */
const [EXTERNAL, GATEWAY, CLIENT] = ['2001:db8::10', 'fe80::99', '2001:db8:9::1']
const DECLARED = '2001:db8:1:2::50'

/** The test guests have no DHCPv6 client (dhcp6.ts has one), but take their routes from the advertisements. */
export function ipv6Stage(hosts: ThreeHosts, site: RoutedSite): void {
  describe('with IPv6', LONG, () => {
    const { context, inGuest, dial, pings, dialFromOutside, verdict } = site
    const nicOf = (name: string) => site.vmOf(name).config.nics[0] ?? expect.fail()
    const addressOf = (name: 'web' | 'app') => addresses6Of(PLACES[name], nicOf(name)).join()
    const setSubnet = async (name: string, subnet6: string | undefined) => {
      const { config } = await context.network(name)
      await hosts.api.change('PATCH', `/api/v1/networks/${name}`, { config: { ...config, subnet6 } })
    }
    const setUplink = (address: string, gateway: string) =>
      site.change({ uplink: { ...UPLINK, ipv6: { address, gateway } } })
    const outside = (verb: 'add' | 'delete') => {
      const addresses = ['2001:db8::1/64', `${GATEWAY}/64`, CLIENT].map(
        each => `ip address ${verb} ${each} dev br-uplink nodad`,
      )
      const commands = [...addresses, `ip route ${verb} 2001:db8:1::/48 via ${EXTERNAL} src ${CLIENT}`]
      return context.run((verb === 'add' ? commands : commands.toReversed()).join(' && '))
    }

    it('routes between its networks, and resolves names and addresses', async () => {
      for (const { network, subnet6 } of Object.values(PLACES)) await setSubnet(network, subnet6)
      const [web, app] = [addressOf('web'), addressOf('app')]
      for (const [name, address] of Object.entries({ web, app })) {
        const restart =
          'cd /proc/sys/net/ipv6/conf/eth0; echo 1 >disable_ipv6; echo 0 >accept_dad; echo 0 >disable_ipv6'
        await inGuest(name, `(${restart}); ip address add ${address} dev eth0`)
      }
      await eventually(() => dial('web', app, 22)).toBe('app')
      await eventually(() => pings('web', '2001:db8:1:1::1')).toBe(true)
      await eventually(() => inGuest('web', 'nslookup -type=aaaa app.internal 10.90.1.1')).toContain(app)
      await eventually(() => inGuest('web', `nslookup ${app} 10.90.1.1`)).toContain('name = app.internal')
      expect([await verdict(web, app, 22), await verdict(web, CLIENT, 22)]).toEqual(['passes', 'blocked'])
      // The router would quote the first packet as expired, and the second as unwanted.
      for (const target of [`-m 1 ${app}`, '-f 2 -m 2 2001:db8:1:1::1'])
        expect(await inGuest('web', `traceroute6 -n -q 1 -w 1 ${target}`)).toMatch(/\*$/)
    })

    it('refuses prefixes and addresses that are in use, or do not fit', async () => {
      await expect(setSubnet('back', PLACES.web.subnet6)).rejects.toThrow('already the subnet of')
      await expect(setUplink(`${EXTERNAL}/32`, GATEWAY)).rejects.toThrow('overlaps')
      await expect(setUplink(EXTERNAL, CLIENT)).rejects.toThrow('Enter a gateway in 2001:db8::/64')
      await expect(setUplink(UPLINK.address, GATEWAY)).rejects.toThrow('enter an IPv6 address')
    })

    it('routes through its uplink, for the addresses that an adapter has or declares', async () => {
      await setUplink(EXTERNAL, GATEWAY)
      await outside('add')
      for (const name of ['web', 'app'] as const)
        await eventually(() => dialFromOutside(addressOf(name), 22)).toBe(name)
      await eventually(() => pings('web', CLIENT)).toBe(true)
      await eventually(() => verdict(CLIENT, addressOf('web'), 22)).toBe('passes')
      const large = async () => (await hosts.first.sh(`ping -c 1 -W 2 -s 1452 ${addressOf('web')}`)).code
      await eventually(large).toBe(0)

      await inGuest('app', `ip address add ${DECLARED} dev eth0; ip address add fe80::50/64 dev eth0`)
      const received = () => inGuest('web', 'grep Icmp6InEchos /proc/net/snmp6')
      const before = await received()
      for (const source of [DECLARED, 'fe80::50%eth0'])
        expect(await inGuest('app', `ping -c 1 -W 1 -I ${source} ${addressOf('web')}`)).toContain(
          '1 packets transmitted',
        )
      expect(await received()).toBe(before)
      await hosts.api.call('PATCH', `/api/v1/vms/app/nics/${nicOf('app').id}`, { body: { addresses: [DECLARED] } })
      await eventually(() => dialFromOutside(DECLARED, 22)).toBe('app')
    })

    it('has security groups recognise their members', async () => {
      const rules = [
        { direction: 'outbound' },
        { direction: 'inbound', protocol: 'tcp', ports: 22, peer: { type: 'self' } },
      ]
      await hosts.api.post('/api/v1/security-groups', { name: 'inside', tags: ['pool'], rules })
      await eventually(() => dialFromOutside(addressOf('app'), 22)).toBe('')
      await eventually(() => dial('web', addressOf('app'), 22)).toBe('app')
      await eventually(() => pings('app', CLIENT)).toBe(true)
      expect(await verdict(CLIENT, addressOf('app'), 22)).toBe('blocked')
      await hosts.api.change('PATCH', '/api/v1/security-groups/inside', { tags: [] })
      await hosts.api.change('DELETE', '/api/v1/security-groups/inside')
    })

    it('leaves nothing when it is turned off', async () => {
      await outside('delete')
      expect((await site.change({ uplink: UPLINK })).config.uplink).not.toHaveProperty('ipv6')
      for (const { network } of Object.values(PLACES)) await setSubnet(network, undefined)
      const left = 'ovs-vsctl list-ports br-int; ls /sys/class/net /run/limiquantix/dhcp6 /run/limiquantix-dhcp6'
      await eventually(async () => (await hosts.first.sh(left)).output).not.toContain('lqd')
    })
  })
}
