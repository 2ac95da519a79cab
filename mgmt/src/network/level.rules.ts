import type { Level } from '../core/level/level.ts'
import { isPrivate, parseSubnet } from '../core/lib/ipv4.ts'
import { hasDhcpOptions } from './dhcp/options.rules.ts'
import type { NetworkConfig } from './network.schema.ts'

/** Throws for a setting that the feature level does not have. */
export function requireLevelFor(config: NetworkConfig, level: Pick<Level, 'require'>): void {
  // Hosts of level 1 let every VLAN through a trunk, which is only right for `all`.
  if (config.type === 'bridged' && config.trunk !== undefined && config.trunk !== 'all')
    level.require(2, 'A trunk of selected VLANs')
  if ('subnet' in config && hasDhcpOptions(config)) level.require(3, 'A domain or boot file in DHCP')
  if (config.type === 'layer2') level.require(3, 'A layer-2 overlay')
  if (config.type !== 'overlay') return
  if (config.mtu !== undefined) level.require(2, 'The MTU of an overlay network')
  if (config.subnet6 !== undefined) level.require(2, 'IPv6 in an overlay network')
  if (config.gateway !== undefined) level.require(3, 'The gateway of an overlay network')
  if (!isPrivate(parseSubnet(config.subnet))) level.require(3, 'A public subnet')
}
