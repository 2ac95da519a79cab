import { expect, it } from 'vitest'
import type { Vpn } from '../../../mgmt/src/network/routers/vpn/vpn.schema.ts'
import type { ApiClient } from '../../lib/api.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { StageContext } from '../../system/context.ts'
import { probesOf } from '../../system/probes.ts'
import { eventually, LONG, UPLINK } from '../../system/routed-site.ts'
import { setUp } from '../../system/saved-host.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import type { Container } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'
import { tolerate } from './health.ts'

const PATH = '/api/v1/vpns/sites'

/** A guest that serves a report, behind a router with a VPN. Both VPNs have the same subnet, as with the preset. */
async function buildSite(machine: Container, api: ApiClient, number: number) {
  const context = Object.assign(new StageContext(), { machine, api, taskMs: BUSY_MS })
  const probes = probesOf(context)
  const subnet = `10.90.${number}.0/24`
  await api.post('/api/v1/networks', { name: 'lan', config: { type: 'overlay', subnet } })
  const uplink = { ...UPLINK, address: `10.0.2.20${number}/24` }
  await api.post('/api/v1/routers', { name: 'edge', networkIds: ['lan'], uplink })
  const { state } = await api.post<Vpn>('/api/v1/vpns', { name: 'sites', routerId: 'edge', subnet: '10.250.0.0/24' })
  const { id: cdromImageId } = await uploadImage(api, { name: 'linux', kind: 'iso', path: GUESTS.iso })
  const nics = [{ networkId: 'lan', model: 'virtio' as const }]
  const vm = await context.createVm({ name: 'web', memoryMiB: 128, disks: [], nics, cdromImageId, start: true })
  const address = await probes.leasedAddress({ vm })
  await probes.inGuest({ vm }, 'seq 20000 >/tmp/report; httpd -p 0.0.0.0:8080 -h /tmp')
  return {
    api,
    address,
    asPeer: { name: `site-${number}`, publicKey: state.publicKey, endpoint: state.endpoint, subnets: [subnet] },
    state: async () => (await api.get<Vpn>(PATH)).state,
    download: async (from: string) =>
      (await probes.inGuest({ vm }, `timeout 20 wget -qO- ${from}:8080/report | tail -n 1`)).trim(),
  }
}

/** "Between two clusters" in the manual of VPNs. */
export function siteToSiteStage(hosts: ContainerHosts): void {
  let east: Awaited<ReturnType<typeof buildSite>>
  let west: typeof east

  const untilConnected = async () => {
    await eventually(() => east.download(west.address)).toBe('20000')
    await eventually(() => west.download(east.address)).toBe('20000')
    for (const { state } of [east, west])
      await eventually(state).toMatchObject({ status: 'active', connections: [{ connected: true }] })
  }

  it('connect their guests once each has added the other', LONG, async () => {
    await setUp(await hosts.boot(BRAVO))
    east = await buildSite(hosts.first, hosts.api, 1)
    west = await buildSite(hosts.machineOf(BRAVO), await hosts.loggedIn(BRAVO), 2)
    await east.api.change('PATCH', PATH, { peers: [west.asPeer] })
    await eventually(async () => (await east.state()).problem).toContain('not connected to the site "site-2"')
    await west.api.change('PATCH', PATH, { peers: [east.asPeer] })
    await untilConnected()
  })

  it('reconnect after both endpoints have ended, although only one knows the address of the other', LONG, async () => {
    await west.api.change('PATCH', PATH, { peers: [{ ...east.asPeer, endpoint: null }] })
    // The reload for that change may still arrive, and would cancel an ordinary stop job. This one kills it.
    tolerate(/^systemd: limiquantix-vpn@\S+ (Control process exited, code=killed|Failed with result 'signal')/)
    const stop = "systemctl stop --job-mode=replace-irreversibly 'limiquantix-vpn@*'"
    for (const host of hosts.all) expect((await host.sh(stop)).code).toBe(0)
    await eventually(() => west.download(east.address)).toBe('20000')
    await untilConnected()
  })
}
