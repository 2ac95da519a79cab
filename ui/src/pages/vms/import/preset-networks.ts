import type { Network } from '../../../../../mgmt/api-types.ts'
import { firstNetwork } from '../../networks/first-network.ts'

/**
 * The id of the network that the form presets for each source network: the one of the same name, or the usual one for
 * a VM with a single network. No network is preset twice, which would connect what was separate.
 */
export function presetNetworks(sources: readonly string[], networks: readonly Network[]): Map<string, string> {
  const presets = new Map<string, string>()
  for (const { id, name } of networks) {
    const free = sources.filter(source => !presets.has(source))
    const source = free.find(each => each === name) ?? free.find(each => each.toLowerCase() === name.toLowerCase())
    if (source !== undefined) presets.set(source, id)
  }
  const [only, ...others] = sources
  const usual = firstNetwork(networks)
  if (only !== undefined && others.length === 0 && usual && !presets.has(only)) presets.set(only, usual.id)
  return presets
}
