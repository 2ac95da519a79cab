/** What DHCP tells guests besides their addresses, shared by the service and the UI. Pure. */

export interface DhcpOptions {
  readonly domain?: string | undefined
  readonly searchDomains?: readonly string[] | undefined
  readonly bootFile?: string | undefined
  readonly bootServer?: string | undefined
}

/** Guests that get a search list no longer search their own domain, so that comes first. */
export const searchListOf = ({ domain, searchDomains = [] }: DhcpOptions): string[] => [
  ...new Set([domain ?? [], searchDomains].flat()),
]

export function bootProblem({ bootFile, bootServer }: DhcpOptions) {
  if (bootFile === undefined && bootServer !== undefined)
    return { field: 'bootFile', message: `Enter the file that guests load from ${bootServer}.` } as const
  if (bootFile !== undefined && bootServer === undefined && !bootFile.includes('://'))
    return { field: 'bootServer', message: 'Enter the address of the TFTP server, or a URL as the boot file.' } as const
  return undefined
}
