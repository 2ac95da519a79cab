import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import type { NetworkConfig } from '../network.schema.ts'

/** What a host knows about the guests in its networks. Pure. */

export interface SceneNetwork {
  readonly id: string
  readonly projectId: string
  readonly config: NetworkConfig
  /** The bridge that carries it on this host. */
  readonly bridge: string
}

/** A network adapter of a VM on any host. */
export interface SceneAdapter {
  readonly id: string
  readonly vmId: string
  readonly projectId: string
  readonly networkId: string
  readonly mac: string
  /** As stored. */
  readonly allowMacSpoofing?: boolean | undefined
  /** Addresses and subnets. */
  readonly declared: readonly string[]
  /** By DHCP of a NAT or an overlay network. */
  readonly leased: readonly string[]
  /** By cloud-init. */
  readonly configured: readonly string[]
  readonly isConnected: boolean
}

/** A port of Open vSwitch on this host. */
export interface SwitchPort {
  readonly bridge: string
  /** Its number in OpenFlow. */
  readonly number: number
  /** Null for a trunk. */
  readonly vlan: number | null
  readonly mac: string
  readonly vmId?: string | undefined
}

/** An interface of this host with one of its addresses, such as `192.168.1.5/24`. */
export interface HostInterface {
  readonly cidr: string
  readonly mac: string
  /** Unless it is outside Open vSwitch. */
  readonly port?: Pick<SwitchPort, 'bridge' | 'vlan'> | undefined
}

export interface Scene {
  readonly networks: readonly SceneNetwork[]
  /** Without those of templates, which never run. */
  readonly adapters: readonly SceneAdapter[]
  /** Of all hosts, by id. */
  readonly vms: ReadonlyMap<string, { readonly name: string; readonly projectId: string }>
  readonly projects: readonly { id: string; name: string; reachableSubnets?: readonly string[] | undefined }[]
  readonly routers: readonly { id: string; name: string; networkId: string; addresses: readonly string[] }[]
  /** The addresses of the cluster's hosts. */
  readonly members: readonly string[]
  readonly ports: readonly SwitchPort[]
  readonly interfaces: readonly HostInterface[]
  /** The newest adapter or project from before their exceptions could be stored. Undefined while that is still so. */
  readonly newestEarlierId: string | undefined
}

/** Other ids are derived from names, and say nothing of their age. */
const isTimed = (id: string) => id[14] === '7'

export const newestOf = (ids: readonly string[]): string => ids.filter(isTimed).sort().at(-1) ?? DEFAULT_PROJECT_ID

/** Whether an adapter or a project was created when no exception could be given to it, so that it may depend on one. */
export const isEarlier = ({ newestEarlierId }: Pick<Scene, 'newestEarlierId'>, id: string): boolean =>
  newestEarlierId === undefined || (isTimed(id) && id <= newestEarlierId)

export const allowsMacSpoofing = (
  scene: Pick<Scene, 'newestEarlierId'>,
  { id, allowMacSpoofing }: Pick<SceneAdapter, 'id' | 'allowMacSpoofing'>,
): boolean => allowMacSpoofing ?? isEarlier(scene, id)
