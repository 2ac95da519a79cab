import { bridgeOf } from '../network.rules.ts'
import type { Pressure, TableUse } from './connections/connections.rules.ts'
import type { BlockedAddress } from './ports/blocked.rules.ts'
import { allowsMacSpoofing, type Scene } from './scene.rules.ts'

/** What a host has refused its guests, for alerts. Pure. */

export interface IsolationFindings {
  readonly vms: Scene['vms']
  readonly blocked: readonly BlockedAddress[]
  readonly table: TableUse & { readonly share: number; readonly pressure: Pressure }
  /** Those that have all the connections that they may have. */
  readonly limited: { readonly vmIds: readonly string[]; readonly routers: readonly { id: string; name: string }[] }
}

/** `atLimit` has addresses and bridges, and names of zones: the id of an adapter, or that of a router with a suffix. */
export function limitedIn(scene: Scene, atLimit: readonly string[]): IsolationFindings['limited'] {
  const { adapters, ports, routers } = scene
  const plugged = new Set(ports.map(({ mac }) => mac))
  const limited = adapters.filter(adapter => {
    const { id, mac, leased, declared, networkId } = adapter
    const further = declared.length > 0 || allowsMacSpoofing(scene, adapter) ? [bridgeOf(networkId)] : []
    return plugged.has(mac) && [id, mac, ...leased, ...further].some(each => atLimit.includes(each))
  })
  return {
    vmIds: [...new Set(limited.map(({ vmId }) => vmId))],
    routers: routers.flatMap(({ id, name }) => (atLimit.some(zone => zone.startsWith(id)) ? { id, name } : [])),
  }
}
