import { normalAddress } from '../../core/lib/ip.ts'
import type { StoredCloudInit } from './cloud-init.schema.ts'

/** Fixed addresses of an adapter; null for DHCP. */
export type AdapterNetwork = StoredCloudInit['network']
type Networks = Pick<StoredCloudInit, 'network' | 'otherNetworks'>

/** The networks of all adapters, in their order; those that are missing at the end use DHCP. */
export const networksOf = ({ network, otherNetworks = [] }: Networks): AdapterNetwork[] => [network, ...otherNetworks]

/** The static addresses of one adapter, without their prefix lengths. */
export const staticAddressesOf = ({ cloudInit }: { cloudInit?: Networks | undefined }, adapter: number): string[] =>
  (cloudInit &&
    networksOf(cloudInit)[adapter]?.addresses.flatMap(each => normalAddress(each.replace(/\/.*/, '')) ?? [])) ??
  []

/** The settings with other networks. */
export function withNetworks<T extends Networks>(settings: T, networks: readonly AdapterNetwork[]): T {
  const { otherNetworks: _, ...rest } = settings
  const others = networks.slice(1, networks.findLastIndex(each => each !== null) + 1)
  return { ...rest, network: networks[0] ?? null, ...(others.length > 0 && { otherNetworks: others }) } as T
}

/** To spread into a config that loses some of its adapters. The networks go by position, so the others would shift. */
export function keepingNetworks<Nic>(
  { nics, cloudInit }: { nics: readonly Nic[]; cloudInit?: StoredCloudInit | undefined },
  isKept: (nic: Nic) => boolean,
): { cloudInit?: StoredCloudInit } {
  if (cloudInit === undefined) return {}
  const networks = networksOf(cloudInit).filter((_, at) => nics[at] === undefined || isKept(nics[at]))
  return { cloudInit: withNetworks(cloudInit, networks) }
}
