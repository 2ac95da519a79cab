import type { ResourceRef } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import { nameSome } from '../core/lib/name-some.ts'
import { isSameName } from './host-networks/host-network.rules.ts'
import { gatewayOf } from './nat.rules.ts'
import type { NetworkConfig } from './network.schema.ts'
import { mtuOf } from './overlay/mtu.rules.ts'
import { hasSubnet, isTunnelled } from './type.rules.ts'
import { isSameVlans } from './vlan.rules.ts'

/** What keeps a network from being changed or deleted. Pure. */

function movedSetting(before: NetworkConfig, after: NetworkConfig): string | undefined {
  if (before.type === 'bridged' && after.type === 'bridged') {
    if (!isSameName(before.uplink, after.uplink)) return 'uplink'
    return isSameVlans(before, after) ? undefined : 'VLAN'
  }
  if (hasSubnet(before) && hasSubnet(after) && before.subnet !== after.subnet) return 'subnet'
  const isOverlay = before.type === 'overlay' && after.type === 'overlay'
  return isOverlay && gatewayOf(before) !== gatewayOf(after) ? 'gateway' : undefined
}

/** Why a change would disconnect the network's adapters; undefined if it would not. */
export function whyNotChange(name: string, before: NetworkConfig, after: NetworkConfig, adapters: number) {
  const setting = adapters === 0 ? undefined : movedSetting(before, after)
  const [users, them] = adapters === 1 ? ['A network adapter uses', 'it'] : [`${adapters} network adapters use`, 'them']
  return setting && `${users} "${name}": remove ${them} to change its ${setting}.`
}

/** Throws when a change would disconnect VMs or change the type of a network. */
export function checkChange(name: string, before: NetworkConfig, after: NetworkConfig, usedBy: number): void {
  if (before.type !== after.type)
    throw new ApiError('illegal_state', `The type of "${name}" cannot be changed. Create another network.`)
  // Snapshots with memory and routers depend on it, also while no adapter is connected.
  if (isTunnelled(before) && isTunnelled(after) && mtuOf(before) !== mtuOf(after))
    throw new ApiError('illegal_state', `The MTU of "${name}" must stay ${mtuOf(before)}. Create another network.`)
  const reason = whyNotChange(name, before, after, usedBy)
  if (reason) throw new ApiError('in_use', reason)
}

/** Throws when a network cannot be deleted. `usedBy` has the VM of each of its adapters. */
export function checkUnused(name: string, isBuiltIn: boolean, usedBy: readonly ResourceRef[]): void {
  if (isBuiltIn) throw new ApiError('illegal_state', `"${name}" is built in and cannot be deleted.`)
  if (usedBy.length === 0) return
  const names = nameSome([...new Set(usedBy.map(user => `"${user.name}"`))])
  const message = `"${name}" is used by ${names}. Disconnect their network adapters first.`
  throw new ApiError('in_use', message, { details: { usedBy } })
}
