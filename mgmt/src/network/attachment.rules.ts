import { ApiError } from '../core/api/errors.ts'
import type { Attachment } from './network.port.ts'
import { bridgeOf, bridgeOfUplink } from './network.rules.ts'
import type { NetworkConfig } from './network.schema.ts'
import { customMtu } from './overlay/mtu.rules.ts'
import { INTEGRATION_BRIDGE } from './overlay/overlay.rules.ts'
import { canFilter, trunkRefusal } from './security/membership.rules.ts'
import { isTunnelled } from './type.rules.ts'
import { portVlanOf } from './vlan.rules.ts'

/** Where network adapters are plugged in. Pure. */

/** The bridge that carries a network on this host. */
export function switchOf(id: string, config: NetworkConfig, managementBridge: string): string {
  if (config.type === 'bridged') return bridgeOfUplink(config.uplink, managementBridge)
  return config.type === 'nat' ? bridgeOf(id) : INTEGRATION_BRIDGE
}

/** `group` is the name of a security group that the adapter is in. */
export function attachmentOf(
  { id, name, config }: { id: string; name: string; config: NetworkConfig },
  managementBridge: string,
  group: string | undefined,
): Attachment {
  if (group === undefined || isTunnelled(config)) {
    const vlan = config.type === 'bridged' ? portVlanOf(config) : null
    return {
      name,
      bridge: switchOf(id, config, managementBridge),
      vlan,
      ...(isTunnelled(config) && customMtu(config)),
    }
  }
  if (!canFilter(config)) throw new ApiError('illegal_state', trunkRefusal(group, name))
  return { name, bridge: INTEGRATION_BRIDGE, vlan: null, isFiltered: true }
}
