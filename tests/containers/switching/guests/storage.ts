import { it } from 'vitest'
import { hostNetworksOf } from '../../../system/host-network-changes.ts'
import { eventually, LONG } from '../../../system/routed-site.ts'
import { BRAVO } from '../../../system/three-hosts.ts'
import type { ContainerHosts } from '../../lab/container-hosts.ts'
import { ARRAY, CALL_ARRAY, NETWORK, ROUTE, startArray } from '../../traffic/routed-storage.ts'
import { type GuestSite, HTTP } from './site.ts'

/** No guest has a disk on that storage: a container has no NFS, iSCSI, NVMe or RBD client. Removes the router's uplink. */
export function guestStorageStage(hosts: ContainerHosts, site: GuestSite): void {
  it('connect out through their hosts, but not to the routed storage that those reach', LONG, async () => {
    startArray().ip('route add default via 10.31.0.1')
    await hostNetworksOf(() => hosts.api).apply({ networks: [{ ...NETWORK, routes: [ROUTE] }] })
    await site.change({ uplink: null, floatingIps: [] })
    for (const [guest, host, storageAddress] of [
      ['web', hosts.first, '10.30.0.11'],
      ['app', hosts.machineOf(BRAVO), '10.30.0.12'],
    ] as const) {
      await eventually(async () => (await host.sh(CALL_ARRAY)).output).toContain(`array ${storageAddress}`)
      await site.passes(guest, site.addresses.client, HTTP, 'client', host.address)
      await site.isBlocked(guest, ARRAY, 80)
    }
  })
}
