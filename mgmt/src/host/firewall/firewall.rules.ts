import { inNetworks } from '../../core/lib/ip.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { FirewallConfig } from './firewall.schema.ts'

/** The default allows access from everywhere. */
export const OPEN: FirewallConfig = { sources: [] }

/** Content of the config file; equal configs give equal texts. */
export const firewallFile = (config: FirewallConfig): string => `${JSON.stringify(config, null, 2)}\n`

/** Parses a config file; undefined when it is invalid. */
export function parseFirewall(text: string): FirewallConfig | undefined {
  try {
    return parseStored(FirewallConfig, JSON.parse(text))
  } catch {
    return undefined
  }
}

/** Title of the change in lists. */
export function firewallTitle({ sources }: FirewallConfig, hostName: string): string {
  const [first, ...more] = sources
  if (first === undefined) return `Management access to ${hostName}: from all networks`
  return `Management access to ${hostName}: from ${first}${more.length === 0 ? '' : ` and ${more.length} more`}`
}

export function whyLockedOut({ sources }: FirewallConfig, address: string): string | undefined {
  if (sources.length === 0 || inNetworks(sources)(address)) return undefined
  return `These rules do not allow your address, ${address}, and you reach this host only through another one. Confirm them at the host's own address, from a network that they allow.`
}
