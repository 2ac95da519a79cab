import type { Adapter } from '../overlay.rules.ts'

/** On which hosts the port of an adapter is bound: during a live migration, on two (ADR 152). Pure. */

type Placed = Pick<Adapter, 'hostId' | 'targetHostId'>
type IsHere = (hostId: string) => boolean

export const isArriving = ({ hostId, targetHostId }: Placed, isHere: IsHere): boolean =>
  targetHostId !== undefined && isHere(targetHostId) && !isHere(hostId)

export const isBoundHere = (adapter: Placed, isHere: IsHere): boolean =>
  isHere(adapter.hostId) || isArriving(adapter, isHere)

/**
 * OVN keeps the broadcasts for a port on the host that has it bound, so a migrating guest would miss those from its target
 * host. This port of each network has no interface, and makes OVN send them to the source host as well.
 */
export const relayOf = (networkId: string): string => `${networkId}-relay`

export interface Binding {
  /** The host of its VM, unless that is this one. */
  readonly remoteHostId: string | undefined
  readonly isBoundHere: boolean
  /** The other hosts that get a copy of its packets. */
  readonly copyTo: readonly string[]
}

/** By the name of the port. */
export function bindingsOf(networks: readonly { id: string; ports: readonly Adapter[] }[], isHere: IsHere) {
  const bindings = new Map<string, Binding>()
  for (const { id, ports } of networks) {
    for (const port of ports) {
      const { hostId, targetHostId } = port
      bindings.set(port.id, {
        remoteHostId: isHere(hostId) ? undefined : hostId,
        isBoundHere: isBoundHere(port, isHere),
        copyTo: targetHostId === undefined || isHere(targetHostId) ? [] : [targetHostId],
      })
    }
    const sources = ports.filter(port => isArriving(port, isHere)).map(({ hostId }) => hostId)
    bindings.set(relayOf(id), { remoteHostId: undefined, isBoundHere: false, copyTo: [...new Set(sources)] })
  }
  return bindings
}
