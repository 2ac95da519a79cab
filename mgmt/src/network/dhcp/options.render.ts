import { type DhcpOptions, searchListOf } from './options.rules.ts'

/** OVN and dnsmasq both escape a backslash as JSON does. The schema admits nothing else that needs escaping. */
const quoted = (text: string) => JSON.stringify(text)

/** For a row of `DHCP_Options`. Guests keep searching `vmDomain`, which has the names of VMs. */
export function ovnDhcpOptions(options: DhcpOptions, vmDomain: string): Record<string, string> {
  const { domain = vmDomain, bootFile, bootServer } = options
  // OVN 25.03 ignores the last character when it compresses the list. Without the dots, `.dk` would become an earlier `.de`.
  const searched = [...new Set([...searchListOf(options), vmDomain])].map(each => `${each}.`)
  return {
    domain_name: quoted(domain),
    ...(searched.length > 1 && { domain_search_list: quoted(searched.join()) }),
    ...(bootFile && { bootfile_name: quoted(bootFile) }),
    ...(bootServer && { next_server: bootServer }),
  }
}

export function dnsmasqDhcpOptions(options: DhcpOptions): string[] {
  const { domain, bootFile, bootServer } = options
  const searched = searchListOf(options)
  return [
    ...(domain ? [`dhcp-option=option:domain-name,${quoted(domain)}`] : []),
    ...(searched.length > 0 ? [`dhcp-option=option:domain-search,${searched.map(quoted).join()}`] : []),
    ...(bootFile ? [`dhcp-boot=${quoted(bootFile)}${bootServer ? `,,${bootServer}` : ''}`] : []),
  ]
}
