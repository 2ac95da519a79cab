import { contains, formatAddress, isAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { CLOUD_INIT_LIMITS } from '../../model/guest/cloud-init.rules.ts'
import { type AdapterNetwork, networksOf, withNetworks } from '../../model/guest/networks.rules.ts'
import { rawFormatOf } from '../../model/guest/raw-user-data.rules.ts'
import type { VmNic } from '../../model/vms/device-config.schema.ts'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import type { AddressMapping, FormerAddresses } from '../../vms/backup/origin.schema.ts'
import type { FailoverAddress, Mappings } from './mappings.schema.ts'
import { sameName } from './standby.rules.ts'

/** New IPv4 addresses at a failover (adr/0200). */

const withoutPrefix = (text: string) => text.replace(/\/.*/, '')

/** An address in the source subnet keeps its host part and its prefix length. Any other stays as it is. */
function moved(text: string, { sourceSubnet, targetSubnet }: AddressMapping): string {
  const [address, source] = [withoutPrefix(text), parseSubnet(sourceSubnet)]
  if (!isAddress(address) || !contains(source, parseAddress(address))) return text
  const hostPart = parseAddress(address) - source.first
  return text.replace(address, formatAddress(parseSubnet(targetSubnet).first + hostPart))
}

function movedNetwork(network: NonNullable<AdapterNetwork>, mapping: AddressMapping): NonNullable<AdapterNetwork> {
  const all = (list: readonly string[]) => list.map(each => moved(each, mapping))
  const { gateway } = mapping
  const ofIpv6 = network.nameServers.filter(each => !isAddress(each))
  const nameServers = mapping.nameServers ? [...mapping.nameServers, ...ofIpv6] : all(network.nameServers)
  // An adapter without a gateway must not get the default route.
  const gateways = all(network.gateways).map(each => (gateway && isAddress(each) ? gateway : each))
  return {
    addresses: all(network.addresses),
    gateways,
    nameServers: nameServers.slice(0, CLOUD_INIT_LIMITS.nameServers),
  }
}

/** Only cloud-init tells the former gateway and name servers; otherwise the gateway keeps its host part. */
function inverseOf(mapping: AddressMapping, former: AdapterNetwork): AddressMapping {
  const { sourceSubnet, targetSubnet, command } = mapping
  const back = { sourceSubnet: targetSubnet, targetSubnet: sourceSubnet, command }
  const before = former?.gateways.find(each => moved(each, mapping) !== each)
  const { gateway, nameServers } = mapping
  return {
    ...back,
    gateway: gateway && (before ?? moved(gateway, back)),
    nameServers: nameServers && (former?.nameServers.filter(isAddress) ?? nameServers.map(each => moved(each, back))),
  }
}

/** Each value is an address or a number, so none needs quoting in any shell. */
function commandFor(command: string, mapping: AddressMapping, mac: string, oldAddress: string): string {
  const values: Record<string, string> = {
    mac,
    oldAddress,
    address: moved(oldAddress, mapping),
    prefixLength: String(parseSubnet(mapping.targetSubnet).prefix),
    gateway: mapping.gateway ?? '',
    nameServers: mapping.nameServers?.join(' ') ?? '',
  }
  return command.replace(/\{(\w+)\}/g, (text, name) => (Object.hasOwn(values, name) ? `${values[name]}` : text))
}

/** Without addresses in a mapping to its new network, an adapter that returns there gets its former ones. */
function addressMappingOf({ networks, origin }: Manifest, { mac, networkId }: VmNic, mappings: Mappings) {
  const named = mappings.networkMappings?.filter(({ from }) => sameName(from, networks[networkId] ?? networkId)) ?? []
  const former = origin?.formerAddresses?.filter(each => each.mac === mac) ?? []
  const targetId = named[0]?.networkId
  return [...named, ...former].find(each => targetId && each.networkId === targetId && each.addresses)?.addresses
}

/** The config with the new addresses, and what else it takes to give them to the guest. */
export function readdress(manifest: Manifest, mappings: Mappings, now: string) {
  const { config, hasAgent } = manifest
  const { cloudInit } = config
  const networks = cloudInit ? networksOf(cloudInit) : []
  const changes: FailoverAddress[] = []
  const former: FormerAddresses = []
  const commands: string[] = []
  // Nothing can be added to raw user data that would keep it from being applied a second time.
  const usesSeed = cloudInit !== undefined && rawFormatOf(cloudInit) === undefined

  const nics = config.nics.map((nic, at) => {
    const mapping = addressMappingOf(manifest, nic, mappings)
    if (mapping === undefined) return nic
    const { mac, networkId, fixedAddress, addresses } = nic
    const note = (from: string | null, method: FailoverAddress['method']) => {
      const network = manifest.networks[networkId] ?? networkId
      changes.push({ mac, network, from, to: from && moved(from, mapping), method })
    }
    const moving = (list: readonly string[] = []) => list.filter(each => moved(each, mapping) !== each)
    const network = networks[at] ?? null
    const statics = moving(network?.addresses).map(withoutPrefix)
    if (network && statics.length > 0) networks[at] = movedNetwork(network, mapping)
    const leased = moving(fixedAddress ? [fixedAddress] : [])
    const declared = moving(addresses).filter(isAddress)
    for (const address of new Set([...statics, ...leased, ...declared])) {
      if (usesSeed && statics.includes(address)) note(address, 'cloud-init')
      else if (leased.includes(address) || (usesSeed && network === null)) note(address, 'dhcp')
      else if (mapping.command && hasAgent) {
        commands.push(commandFor(mapping.command, mapping, mac, address))
        note(address, 'command')
      } else note(address, 'manual')
    }
    if (!changes.some(each => each.mac === mac)) note(null, usesSeed && network === null ? 'dhcp' : 'manual')
    former.push({ mac, networkId, addresses: inverseOf(mapping, network) })
    return {
      ...nic,
      ...(addresses && { addresses: addresses.map(each => moved(each, mapping)) }),
      ...(fixedAddress && { fixedAddress: moved(fixedAddress, mapping) }),
    }
  })
  const isSeedNew = changes.some(({ method }) => method === 'cloud-init')
  const seed = cloudInit && { ...withNetworks(cloudInit, networks), ...(isSeedNew && { readdressedAt: now }) }
  return { config: { ...config, nics, ...(seed && { cloudInit: seed }) }, changes, former, commands }
}
