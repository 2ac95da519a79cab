import { networksOf, withNetworks } from '../../model/guest/networks.rules.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import { notingAdapters } from '../../vms/cloud-init/adapters.rules.ts'
import type { FailoverAdapter, Mappings } from './mappings.schema.ts'
import { mappingOf } from './standby.rules.ts'

/** The network adapters that a failover omits, and that its failback brings back. Pure. */

export const omittedAdapters = ({ config, networks }: Manifest, mappings: Mappings): FailoverAdapter[] =>
  config.nics.flatMap(({ mac, networkId }) => {
    const network = networks[networkId] ?? networkId
    return mappingOf(mappings, network)?.networkId === null ? { mac, network, change: 'omitted' } : []
  })

/**
 * Puts them into their former places, with their cloud-init addresses. A site that does not tell which ones it has omitted
 * may have omitted any. `networkNames` has the networks of this site by their ids.
 */
export function withReturnedAdapters(
  { config, origin }: Pick<Manifest, 'config' | 'origin'>,
  former: VmConfig | undefined,
  networkNames: ReadonlyMap<string, string>,
  now: string,
): { config: VmConfig; changes: FailoverAdapter[] } {
  const { cloudInit } = config
  const nics = [...config.nics]
  const networks = nics.map((_, at) => (cloudInit && networksOf(cloudInit)[at]) ?? null)
  const changes: FailoverAdapter[] = []
  for (const [at, nic] of former?.nics.entries() ?? []) {
    const { mac } = nic
    if (nics.some(each => each.id === nic.id || each.mac === mac) || origin?.omittedMacs?.includes(mac) === false)
      continue
    const network = networkNames.get(nic.networkId)
    const isPossible = network !== undefined && nics.length < LIMITS.nics.max
    changes.push({ mac, network: network ?? 'a deleted network', change: isPossible ? 'returned' : 'omitted' })
    if (!isPossible) continue
    // An adapter that was added since may have taken its name or its slot.
    const { name, pciSlot, ...rest } = nic
    const isFree = (field: 'name' | 'pciSlot') =>
      nic[field] !== undefined && nics.every(each => each[field] !== nic[field])
    nics.splice(at, 0, { ...rest, ...(isFree('name') && { name }), ...(isFree('pciSlot') && { pciSlot }) })
    networks.splice(at, 0, (former?.cloudInit && networksOf(former.cloudInit)[at]) ?? null)
  }
  if (nics.length === config.nics.length) return { config, changes }
  const next = { ...config, nics, ...(cloudInit && { cloudInit: withNetworks(cloudInit, networks) }) }
  return { config: notingAdapters(config, next, now), changes }
}
