import { readHardwareInterfaces } from '../../system/machine/sys.ts'
import * as ip from '../../system/network/ip.ts'
import * as nft from '../../system/network/nft.ts'
import * as ovs from '../../system/network/ovs.ts'
import { readPorts } from '../../system/network/ovs-ports.ts'
import { ping } from '../../system/network/ping.ts'
import { responds } from '../../system/network/reach.ts'
import { UPLINK_FLOWS } from '../shield/shield.render.ts'
import { isHostPort } from './devices.rules.ts'
import { renderHostFilter } from './filter.render.ts'
import type { HostNetworkDriver } from './host-network.driver.ts'
import { STANDARD_MTU } from './host-network.rules.ts'
import { UplinkBondMode } from './host-network.schema.ts'
import type { PortLayout } from './layout.plan.ts'
import { PROBE_MS } from './paths/paths.rules.ts'
import { PROBE_PORT, planRoutes, ROUTE_PROTOCOL } from './paths/routes.plan.ts'
import { planStaticRoutes } from './static-routes.plan.ts'
import { isMarked, MANAGEMENT_MARK, OVS_BOND_MODES, planSwitch } from './switch.plan.ts'

export interface OvsHostNetworkOptions {
  managementBridge: string
  /** In place of /sys/class/net, for the list of physical interfaces. */
  interfacesDir: string | undefined
}

/** The kernel deletes a route when its interface or source address is gone, if only for a moment. */
const REFRESH_ROUTES_MS = 30_000

const cidrsOf = (device: string) => ip.addresses().flatMap(({ name, cidr }) => (name === device ? [cidr] : []))

async function setAddress({ name, cidr }: PortLayout): Promise<void> {
  // Otherwise the management interface answers ARP requests for this address too, where both share a VLAN.
  await ip.setKernelOption('ipv4', 'all', 'arp_ignore', 1)
  await ip.setKernelOption('ipv4', 'all', 'arp_announce', 2)
  // A router in this VLAN must not give the host another default route.
  await ip.setKernelOption('ipv6', name, 'disable_ipv6', 1)
  // Deleting the previous address would delete a new one in the same subnet.
  await ip.setKernelOption('ipv4', name, 'promote_secondaries', 1)
  await ip.setOnlyAddress(name, cidr)
}

/** An uplink is a bridge of Open vSwitch with an interface or bond, and a host network an internal port of a bridge. */
export function createOvsHostNetworks({ managementBridge, interfacesDir }: OvsHostNetworkOptions): HostNetworkDriver {
  /** Undefined until it is known: an earlier process may have left rules. */
  let filter: string | undefined
  /** An earlier process can only have left routes if it has left ports. */
  let mayHaveRoutes = false
  let routed: { settings: string; at: number } | undefined

  return {
    async observe() {
      const [ports, interfaces] = await Promise.all([readPorts(), readHardwareInterfaces(interfacesDir)])
      const link = ports.find(port => port.bridge === managementBridge && isMarked(port, MANAGEMENT_MARK))
      const withMtu = async <T extends { name: string }>(each: T) => ({
        ...each,
        mtu: (await ip.mtuOf(each.name)) ?? 0,
      })
      const physical = interfaces.map(({ name, mac, up, speedMbps }) => {
        const port = ports.find(each => each.interfaces.some(member => member.name === name))
        const hasLacpPartner = port?.interfaces.find(member => member.name === name)?.hasLacpPartner ?? null
        return withMtu({ name, mac, up, speedMbps, bridge: port?.bridge ?? null, hasLacpPartner })
      })
      const own = ports.filter(({ name }) => isHostPort(name))
      return {
        interfaces: await Promise.all(physical),
        management: {
          interfaces: link?.interfaces.map(({ name }) => name).sort() ?? [],
          bondMode: UplinkBondMode.options.find(mode => OVS_BOND_MODES[mode] === link?.bondMode) ?? null,
          vlan: ports.find(({ name }) => name === managementBridge)?.tag ?? null,
          addresses: cidrsOf(managementBridge),
        },
        ports: await Promise.all(own.map(({ name }) => withMtu({ name, cidr: cidrsOf(name)[0] ?? null }))),
      }
    },

    async apply(_hostId, layout) {
      const ports = await readPorts()
      const { removals, changes, released } = planSwitch(layout, ports, managementBridge)
      const rules = renderHostFilter(layout.ports)
      const isUnused = filter === undefined && layout.ports.length === 0 && !ports.some(({ name }) => isHostPort(name))
      if (rules !== filter && !isUnused) {
        mayHaveRoutes = true
        await nft.run(rules)
        filter = rules
      }
      await ovs.transact(removals)
      // The management uplink may get them next, and its bridge would follow their MTU.
      for (const name of released) if (await ip.exists(name)) await ip.setMtu(name, STANDARD_MTU)
      await ovs.transact(changes)
      for (const { name, interfaces } of layout.bridges) {
        if (!ports.some(({ bridge }) => bridge === name)) await ovs.addFlows(name, UPLINK_FLOWS)
        for (const each of interfaces) if (!(await ip.isEnabled(each))) await ip.enableAsPort(each)
      }
      for (const port of layout.ports.filter(({ name, cidr }) => cidrsOf(name).join() !== cidr)) {
        await setAddress(port)
        routed = undefined
      }
      await ip.batch(planStaticRoutes(layout.ports, await ip.gatewayRoutes()))
    },

    reaches: (_hostId, address) => responds(address, PROBE_MS, PROBE_PORT),

    async route(routes) {
      if (routes.length === 0 && !mayHaveRoutes) return
      const addresses = ip.addresses()
      const usable = routes.filter(({ port }) => addresses.some(({ name }) => name === port))
      const source = addresses.find(({ name }) => name === managementBridge)?.cidr.split('/', 1)[0]
      const [settings, at] = [JSON.stringify([usable, source]), performance.now()]
      if (routed?.settings === settings && at - routed.at < REFRESH_ROUTES_MS) return
      routed = undefined
      mayHaveRoutes = true
      await ip.batch(planRoutes(usable, source, await ip.routingOf(ROUTE_PROTOCOL)))
      routed = { settings, at }
      mayHaveRoutes = usable.length > 0
    },

    ping: (_hostId, port, address, bytes) => ping(port, address, bytes),
  }
}
