import type { DhcpOptions } from '../../../../mgmt/src/network/dhcp/options.rules.ts'

/** Form values of the DHCP options of a network. The service checks them. */
export type DhcpDraft = Record<keyof DhcpOptions, string>

export const dhcpDraft = ({
  domain = '',
  searchDomains = [],
  bootFile = '',
  bootServer = '',
}: DhcpOptions): DhcpDraft => ({
  domain,
  searchDomains: searchDomains.join(' '),
  bootFile,
  bootServer,
})

export function dhcpOptionsOf(draft: DhcpDraft) {
  const [domain, bootFile, bootServer] = [draft.domain.trim(), draft.bootFile.trim(), draft.bootServer.trim()]
  const searchDomains = draft.searchDomains.split(/[\s,;]+/).filter(Boolean)
  return {
    ...(domain && { domain }),
    ...(searchDomains.length > 0 && { searchDomains }),
    ...(bootFile && { bootFile }),
    ...(bootServer && { bootServer }),
  }
}
