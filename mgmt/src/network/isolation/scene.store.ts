import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { type FollowOptions, openSingleton } from '../../core/kinds/record-store.ts'
import { staticAddressesOf } from '../../model/guest/networks.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { switchOf } from '../attachment.rules.ts'
import type { NetworkService } from '../network.service.ts'
import { withoutLength } from '../overlay/ipv6/ipv6.rules.ts'
import { overlayStore } from '../overlay/overlay.store.ts'
import { assignedTo } from '../overlay/ovn.render.ts'
import { routerKind } from '../routers/router.kind.ts'
import { isolationRecord } from './isolation.kind.ts'
import { newestOf, type Scene } from './scene.rules.ts'

/** From this level on, the exceptions of adapters and projects can be stored. */
const LEVEL = 5

export type Networks = Pick<NetworkService, 'list' | 'leases' | 'infrastructure' | 'reserve'> & {
  readonly uplinkBridge: string
}

/** The part of the scene that is in the records. */
export function sceneStore({ store, level }: Pick<Core, 'store' | 'level'>, service: Networks) {
  const [vms, projects, routers] = [readKind(store, vmKind), readKind(store, projectKind), readKind(store, routerKind)]
  const earlier = openSingleton(store, isolationRecord)
  const overlays = overlayStore(store)

  /** By network and MAC address. */
  const leases = async (networks: Scene['networks']) => {
    const leased = new Map<string, string[]>()
    const has = (type: string) => networks.filter(({ config }) => config.type === type)
    for (const { id, config, ports } of has('overlay').length > 0 ? await overlays.networks() : [])
      for (const port of ports) leased.set(`${id} ${port.mac}`, assignedTo(config, port))
    for (const { id } of has('nat'))
      for (const { mac, address } of await service.leases(id)) leased.set(`${id} ${mac}`, [address])
    return leased
  }

  return {
    async follow(changed: () => void, options: FollowOptions): Promise<void> {
      for (const records of [overlays, projects, routers, earlier]) await records.follow(changed, options)
    },

    /** Records, once, what existed before the level allowed exceptions. Earlier versions ignore it, so the level stays unused. */
    async noteEarlier(): Promise<void> {
      if (level.current() < LEVEL || (await earlier.get()) !== undefined) return
      const adapterIds = (await vms.list()).flatMap(({ config }) => config.nics.map(({ id }) => id))
      await earlier.put({ format: 1, newestEarlierId: newestOf([...adapterIds, ...(await projects.ids())]) }, 0)
    },

    async read(): Promise<Omit<Scene, 'ports' | 'interfaces'>> {
      const networks = (await service.list()).map(record => ({
        id: record.id,
        projectId: projectIdOf(record),
        config: record.config.network,
        bridge: switchOf(record.id, record.config.network, service.uplinkBridge),
      }))
      const [all, leased] = [await vms.list(), await leases(networks)]
      const adapters = all.flatMap(vm => {
        const { nics, template } = vm.config
        return (template ? [] : nics).map(
          ({ id, networkId, mac, allowMacSpoofing, addresses = [], connected = true }, index) => ({
            id,
            vmId: vm.id,
            projectId: projectIdOf(vm),
            networkId,
            mac,
            allowMacSpoofing,
            declared: addresses,
            leased: leased.get(`${networkId} ${mac}`) ?? [],
            configured: staticAddressesOf(vm.config, index),
            isConnected: connected,
          }),
        )
      })
      return {
        networks,
        adapters,
        vms: new Map(all.map(vm => [vm.id, { name: vm.name, projectId: projectIdOf(vm) }])),
        projects: (await projects.list()).map(({ id, name, config: { reachableSubnets } }) => ({
          id,
          name,
          reachableSubnets,
        })),
        routers: (await routers.list()).flatMap(({ id, name, config: { uplink, floatingIps, loadBalancers } }) => {
          if (!uplink) return []
          const further = [...floatingIps, ...loadBalancers].map(({ address }) => address)
          const own = [uplink.address, uplink.ipv6?.address ?? []].flat().map(withoutLength)
          return { id, name, networkId: uplink.networkId, addresses: [...own, ...further] }
        }),
        members: service.infrastructure().members,
        newestEarlierId: (await earlier.get())?.value.newestEarlierId,
      }
    },
  }
}
