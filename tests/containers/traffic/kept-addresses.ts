import { expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { HOST_NAME } from '../../system/context.ts'
import { probesOf } from '../../system/probes.ts'
import { eventually, LONG, OUTSIDE, UPLINK } from '../../system/routed-site.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { ADDRESSES, type TrafficSite } from './site.ts'

const PUBLIC = { type: 'overlay', subnet: '198.51.100.0/24', gateway: '198.51.100.254' }
const NAT = { type: 'nat', subnet: '10.91.0.0/24', dhcp: { rangeStart: '10.91.0.10', rangeEnd: '10.91.0.20' } }
const SCRIPT = '/tmp/www/cgi-bin/boot'
const SERVER = '198.51.100.1'
/** The search domains differ in their last character only, which OVN's encoder overlooks. */
const OPTIONS = {
  domain: 'corp.example',
  searchDomains: ['shop.site1', 'lab.site2'],
  bootFile: 'boot\\x64\\wdsnbp.com',
  bootServer: SERVER,
}

/** A real guest in a public subnet whose gateway has the last address, and firmware that boots from it. */
export function keptAddressesStage(hosts: ContainerHosts, site: TrafficSite): void {
  const probes = probesOf(site.context)
  let vm: Vm
  const inGuest = (line: string) => probes.inGuest({ vm }, line)
  const small = (host: string, ...networkIds: string[]) => ({
    hostId: site.hostId(host) ?? '',
    memoryMiB: 128,
    disks: [],
    nics: networkIds.map(networkId => ({ networkId, model: 'virtio' as const })),
    start: true,
  })

  it('tells a guest its gateway, domains and boot file by DHCP, in overlay and NAT networks', LONG, async () => {
    for (const [name, config] of Object.entries({ public: PUBLIC, local: NAT })) {
      const body = { name, config: { ...config, ...OPTIONS } }
      expect(await hosts.api.call('POST', '/api/v1/networks', { body, timeoutMs: BUSY_MS })).toMatchObject({
        status: 201,
      })
    }
    const { id: cdromImageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
    vm = await site.context.createVm({
      name: 'legacy',
      cdromImageId,
      tags: ['legacy'],
      ...small(HOST_NAME, 'public', 'local'),
    })
    expect(await probes.leasedAddress({ vm })).toBe(SERVER)
    await inGuest(
      `printf '#!/bin/sh\\necho "$router|$domain|$search|$siaddr|$bootfile"' >/tmp/show; chmod +x /tmp/show`,
    )
    const offered = (device: string) =>
      inGuest(`ip link set ${device} up; udhcpc -i ${device} -n -q -O search -O bootfile -s /tmp/show`)
    const [domains, boot] = ['corp.example|corp.example shop.site1 lab.site2', `${SERVER}|${OPTIONS.bootFile}`]
    await eventually(() => offered('eth0')).toContain(`${PUBLIC.gateway}|${domains} internal|${boot}`)
    await eventually(() => offered('eth1')).toContain(`10.91.0.1|${domains}|${boot}`)
    await eventually(() => inGuest(`ping -c 1 -W 2 ${PUBLIC.gateway}`)).toContain('1 packets received')
  })

  it('boots a VM on the other host from that guest', LONG, async () => {
    await inGuest('mkdir -p /tmp/www/cgi-bin; httpd -p 0.0.0.0:80 -h /tmp/www')
    await inGuest(
      `printf '#!/bin/sh\\necho $REMOTE_ADDR $HTTP_USER_AGENT >/tmp/booted; echo' >${SCRIPT}; chmod +x ${SCRIPT}`,
    )
    await hosts.api.change('PATCH', '/api/v1/networks/public', {
      config: { ...PUBLIC, bootFile: `http://${SERVER}/cgi-bin/boot` },
    })
    const blank = await site.context.createVm({
      name: 'blank',
      firmware: 'bios',
      bootOrder: ['network'],
      ...small(BRAVO.name, 'public'),
    })
    await eventually(() => inGuest('cat /tmp/booted')).toContain('198.51.100.2 iPXE')
    await site.context.act(blank.id, 'stop')
  })

  it('lets that guest keep its public address behind a router, whose uplink is on the other host', LONG, async () => {
    site.peer('client').ip(`route add ${PUBLIC.subnet} via ${OUTSIDE.router}`)
    const preferredHostId = site.hostId(BRAVO.name)
    await site.change({
      networkIds: ['front', 'back', 'public'],
      uplink: { ...UPLINK, nat: false },
      preferredHostId,
      loadBalancers: [{ name: 'files', address: OUTSIDE.balancer, port: 80, tags: ['legacy'] }],
    })
    await eventually(site.router).toMatchObject({ state: { activeHostId: preferredHostId } })
    for (const name of ['client', 'app-2'] as const)
      await eventually(() => inGuest(`echo request 1 | nc -w 2 ${ADDRESSES[name]} 80`)).toContain(`${name} ${SERVER}`)
    await eventually(() => site.healthyOf('files')).toEqual(['legacy'])
    await site.context.act(vm.id, 'stop')
  })
}
