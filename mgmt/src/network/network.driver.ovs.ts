import { basename, join } from 'node:path'
import * as files from '../system/files/files.ts'
import { parseLeases } from '../system/network/dnsmasq.ts'
import * as ip from '../system/network/ip.ts'
import * as nft from '../system/network/nft.ts'
import * as ovs from '../system/network/ovs.ts'
import { flowsOf } from '../system/network/ovs-control.ts'
import { ipv4AddressesOf } from '../system/network/reach.ts'
import * as systemctl from '../system/systemd/systemctl.ts'
import { renderDnsmasq, dnsmasqUnit as unit } from './dnsmasq.render.ts'
import { isUplinkBridge } from './host-networks/devices.rules.ts'
import { gatewayOf, type NatConfig, natOf } from './nat.rules.ts'
import type { NetworkDriver, NetworkSpec, ObservedNetwork } from './network.driver.ts'
import { bridgeMac, bridgeOf, bridgeOfUplink, isOurBridge } from './network.rules.ts'
import type { Lease } from './network.schema.ts'
import { renderFilter, TABLE } from './nft.render.ts'
import { nameFilesOf } from './overlay/names.render.ts'
import { renderShield, SHIELD_TABLE, UPLINK_FLOWS, UPLINK_PRIORITY } from './shield/shield.render.ts'

export interface OvsNetworkOptions {
  /** Created by a unit of the image; never changed here. */
  uplinkBridge?: string
  /** Configuration files of the units `limiquantix-dhcp@<id>.service`. */
  dhcpDir?: string
  leaseDir?: string
}

/** Marks our bridges in OVS's database, with the id of their network. */
const OWNER = 'limiquantix-network'

const ID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

const down = (problem: string): ObservedNetwork => ({ up: false, problem, gateway: null })

/**
 * Networks on Open vSwitch. A bridged network uses the bridge of its uplink. A NAT network has its own bridge, whose
 * internal port has the gateway's address, its rules in the common nftables table, and a dnsmasq. Of an overlay network,
 * this is only the gateway.
 */
export function createOvsNetworks(options: OvsNetworkOptions = {}): NetworkDriver {
  const uplinkBridge = options.uplinkBridge ?? 'br-uplink'
  const dhcpDir = options.dhcpDir ?? '/run/limiquantix/dhcp'
  const leaseDir = options.leaseDir ?? '/var/lib/limiquantix/dhcp'

  const configFile = (id: string) => join(dhcpDir, `${id}.conf`)
  const leaseFile = (id: string) => join(leaseDir, `${id}.leases`)
  const hostsFile = (id: string) => join(dhcpDir, `${id}.reserved`)
  const cidrOf = (config: NatConfig) => `${gatewayOf(config)}/${config.subnet.split('/')[1]}`

  const stopDhcp = async (id: string) => {
    if ((await files.readText(configFile(id))) === undefined) return
    await systemctl.stopUnit(unit(id))
    await files.remove(configFile(id))
    await files.remove(hostsFile(id))
  }

  const wantedDhcp = async (spec: NetworkSpec) =>
    renderDnsmasq(spec, {
      leaseFile: leaseFile(spec.id),
      hostsFile: hostsFile(spec.id),
      mtu: (await ip.mtuOf(uplinkBridge)) ?? Infinity,
      ...(spec.config.type === 'overlay' && { nameFiles: nameFilesOf(dhcpDir, spec.id) }),
    })

  const applyDhcp = async (spec: NetworkSpec) => {
    const wanted = await wantedDhcp(spec)
    if (wanted === undefined) return await stopDhcp(spec.id)
    const current = await files.readText(configFile(spec.id))
    if (current === wanted) return await systemctl.startUnit(unit(spec.id))
    const rangeOf = (text: string) => /^dhcp-range=.*$/m.exec(text)?.[0]
    // Leases of another subnet are useless. After a boot there is no old file, and the leases are kept.
    if (current !== undefined && rangeOf(current) !== rangeOf(wanted)) {
      await systemctl.stopUnit(unit(spec.id))
      await files.remove(leaseFile(spec.id))
    }
    await files.makeDirectory(dhcpDir, 0o755)
    await files.makeDirectory(leaseDir, 0o755)
    if ((await files.readText(hostsFile(spec.id))) === undefined) await files.replaceFile(hostsFile(spec.id), '')
    await files.replaceFile(configFile(spec.id), wanted)
    await systemctl.restartUnit(unit(spec.id))
  }

  const observeNat = async (spec: NetworkSpec, config: NatConfig): Promise<ObservedNetwork> => {
    const cidr = cidrOf(config)
    const hasAddress = ip.addresses().some(address => address.name === spec.bridge && address.cidr === cidr)
    if (!hasAddress) return down(`The bridge ${spec.bridge} is missing or has lost its address.`)
    const gateway = gatewayOf(config)
    const degraded = (problem: string): ObservedNetwork => ({ up: true, problem, gateway })
    if ((await nft.listTable(TABLE)) === undefined) return degraded('The packet filter rules are missing.')
    if (!(await ip.isForwarding())) return degraded('The host does not forward packets (net.ipv4.ip_forward).')
    const wanted = await wantedDhcp(spec)
    if (wanted !== undefined && !systemctl.instanceRuns(unit(spec.id))) {
      return degraded(`DHCP and DNS are not running: see the log of ${unit(spec.id)}.`)
    }
    if (wanted !== (await files.readText(configFile(spec.id)))) return degraded('DHCP and DNS use outdated settings.')
    return { up: true, problem: null, gateway }
  }

  /** The last script for the shield's table, and how the kernel listed the table after it. */
  let shielded: { script: string; listing: string } | undefined
  /** By bridge, its flows after ours were added. */
  const uplinkFlows = new Map<string, string>()

  const shieldBridge = async (bridge: string) => {
    if ((await flowsOf(bridge)).join() === uplinkFlows.get(bridge)) return
    await ovs.addFlows(bridge, UPLINK_FLOWS)
    const flows = await flowsOf(bridge)
    // The switch may have restarted in between.
    const ours = flows.filter(flow => flow.startsWith(UPLINK_PRIORITY))
    if (ours.length >= UPLINK_FLOWS.length) uplinkFlows.set(bridge, flows.join())
  }

  return {
    uplinkBridge,

    async filter(specs) {
      await nft.run(renderFilter(specs, uplinkBridge))
    },

    async shield(infrastructure) {
      const script = renderShield(infrastructure)
      if (script === shielded?.script && shielded.listing === (await nft.listTable(SHIELD_TABLE))) return
      await nft.run(script)
      const listing = await nft.listTable(SHIELD_TABLE)
      shielded = listing === undefined ? undefined : { script, listing }
    },
    monitorFilter: nft.monitor,
    async shieldUplink() {
      const further = (await ip.interfaceNames()).filter(isUplinkBridge)
      for (const bridge of [uplinkBridge, ...further]) await shieldBridge(bridge)
    },
    resolve: ipv4AddressesOf,

    async apply(spec) {
      const nat = natOf(spec.config)
      if (nat === undefined) return
      // In an overlay network, it is a port of OVN's bridge.
      if (spec.config.type === 'nat') await ovs.ensureBridge(spec.bridge, bridgeMac(spec.id), { [OWNER]: spec.id })
      await ip.setOnlyAddress(spec.bridge, cidrOf(nat))
      await ip.enableForwarding()
      await applyDhcp(spec)
    },

    async reserve(id, reservations) {
      const wanted = reservations.map(({ mac, address }) => `${mac},${address}\n`).join('')
      const current = await files.readText(hostsFile(id))
      if (current === undefined || current === wanted) return
      await files.replaceFile(hostsFile(id), wanted)
      if (systemctl.instanceRuns(unit(id))) await systemctl.reloadUnit(unit(id))
    },

    async remove({ id, bridge }) {
      await stopDhcp(id)
      await files.remove(leaseFile(id))
      // A bridged network has no bridge of its own, and the uplink's must never be removed.
      if (isOurBridge(bridge)) await ovs.deleteBridge(bridge)
    },

    async observe(spec) {
      const nat = natOf(spec.config)
      if (nat !== undefined) return await observeNat(spec, nat)
      // The host has no interface in it, and OVN is checked separately.
      if (spec.config.type === 'layer2') return { up: true, problem: null, gateway: null }
      const uplink = spec.config.type === 'bridged' ? spec.config.uplink : undefined
      if (await ip.exists(bridgeOfUplink(uplink, uplinkBridge))) return { up: true, problem: null, gateway: null }
      if (uplink !== undefined) return down(`The uplink "${uplink}" is missing on this host.`)
      return down(`The uplink's bridge ${uplinkBridge} is missing: see the log of limiquantix-uplink.service.`)
    },

    async leases({ id }): Promise<Lease[]> {
      const text = (await files.readText(leaseFile(id))) ?? ''
      return parseLeases(text).map(({ mac, address, hostName, expires }) => ({
        mac,
        address,
        hostName,
        expiresAt: new Date(expires * 1000).toISOString(),
      }))
    },

    async watchLeases(onChange, signal) {
      await files.makeDirectory(leaseDir, 0o755)
      files.watchDirectory(leaseDir, onChange, signal)
    },

    async listBridges() {
      const bridges = (await ovs.listBridges()).flatMap(({ name, externalIds }) => {
        const id = externalIds[OWNER] ?? ''
        return ID.test(id) && isOurBridge(name) ? [{ id, bridge: name }] : []
      })
      // An overlay network has no bridge of its own.
      const served = (await files.listNames(dhcpDir)).map(name => basename(name, '.conf')).filter(id => ID.test(id))
      const others = served.filter(id => !bridges.some(bridge => bridge.id === id))
      return [...bridges, ...others.map(id => ({ id, bridge: bridgeOf(id) }))]
    },

    check: async () => void (await flowsOf(uplinkBridge)),

    async hostSubnets() {
      const foreign = ip.addresses().filter(({ name }) => name !== 'lo' && !isOurBridge(name))
      return foreign.map(({ cidr }) => cidr)
    },
  }
}
