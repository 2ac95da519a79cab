import type { PortVlan } from './vlan.rules.ts'

/** Networks, for other features. */
export interface NetworkPort {
  /** Where a VM's network adapter is attached. Throws `not_found`. */
  attachment(networkId: string): Promise<{ name: string; bridge: string; vlan: PortVlan }>
  /** Waits, for a few seconds at most, until the switch forwards the packets of a running VM. Never rejects. */
  awaitConnected(adapters: readonly { id: string; networkId: string }[]): Promise<void>
  /** Addresses that DHCP assigned to this MAC address. */
  addressesOf(mac: string): string[]
}
