import type { StaticClaim } from './addresses/book.rules.ts'
import type { Claimant, ClaimingVm } from './overlay/claims.rules.ts'
import type { Candidate } from './security/membership.rules.ts'
import type { PortVlan } from './vlan.rules.ts'

export interface Attachment {
  name: string
  bridge: string
  vlan: PortVlan
  /** The adapter reaches the bridge of its network through OVN, which enforces its security groups. */
  isFiltered?: true
  /** Of an overlay network that does not have the default. */
  mtu?: number
}

/** The static, fixed, declared and leased addresses of all hosts at one moment. Both return a sentence. */
export interface AddressBook {
  whyUnusable(claim: StaticClaim): string | undefined
  whyTaken(claim: StaticClaim, vm: ClaimingVm): string | undefined
}

/** Networks, for other features. */
export interface NetworkPort {
  /** Whether the network exists, and VMs of this host can be connected to it. */
  isAvailable(networkId: string): Promise<boolean>
  /**
   * Where a network adapter is attached; with `vm`, one of that VM. Throws `not_found`, and `illegal_state` when the
   * VM's security groups cannot be enforced there.
   */
  attachment(networkId: string, vm?: Candidate): Promise<Attachment>
  /** Throws `in_use` when a fixed or declared address belongs to something else. Adapters of one project may share a declared one. */
  checkAddresses(adapter: Claimant, vm: ClaimingVm): void
  addressBook(): Promise<AddressBook>
  /** The gateway and the DNS servers of a NAT or overlay network. */
  routingOf(networkId: string): Promise<{ gateways: string[]; nameServers: string[] } | undefined>
  /** Whether a VM is in a security group. It is cheap, and may lag behind `attachment` until `onMembersChange` reports. */
  isFiltered(vm: Candidate): boolean
  isRouted(networkId: string): boolean
  onMembersChange(listener: () => void): void
  /** Waits, for a few seconds at most, until the switch forwards the packets of a running VM. Never rejects. */
  awaitConnected(adapters: readonly { id: string; networkId: string }[]): Promise<void>
  /** Addresses that DHCP assigned to this MAC address. */
  addressesOf(mac: string): string[]
}
