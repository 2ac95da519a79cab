import { lookup as systemLookup } from 'node:dns'
import { isIP } from 'node:net'
import { ApiError } from '../../core/api/errors.ts'
import { isPublicAddress } from '../../core/lib/ip.ts'
import type { WebGet } from '../../core/web/web-get.ts'
import { filteredLookup, type ListLookup } from './filtered-lookup.ts'

/** A host behind a proxy often has no DNS server that knows public names, or none that responds. */
const LOOKUP_MS = 3_000

const refused = (what: string) =>
  new ApiError(
    'invalid_request',
    `${what} of a private network or of this host. An administrator can allow such downloads under Settings → Downloads.`,
  )

const privateAddress = (host: string, address: string) =>
  refused(`${host} ${host === address ? 'is' : `resolves to ${address},`} an address`)

/** Empty when the name cannot be resolved in time. */
const addressesOf = (name: string, lookup: ListLookup) =>
  new Promise<string[]>(resolve => {
    const timer = setTimeout(() => resolve([]), LOOKUP_MS)
    lookup(name, { all: true }, (error, found) => {
      clearTimeout(timer)
      resolve(error === null ? found.map(({ address }) => address) : [])
    })
  })

/**
 * Allows only public servers. A proxy resolves names itself and may use any of their addresses, so a name goes to it only
 * if nothing that this host knows about the name is private (adr/0049).
 */
export function publicServersOnly(lookup: ListLookup = systemLookup): NonNullable<WebGet['lookupFor']> {
  return async (host, isProxied) => {
    if (isIP(host) !== 0) {
      if (!isPublicAddress(host)) throw privateAddress(host, host)
      return undefined
    }
    if (!isProxied) return filteredLookup(lookup, isPublicAddress, address => privateAddress(host, address))
    if (isLocalName(host)) throw refused(`${host} is a name`)
    const inside = (await addressesOf(host, lookup)).find(address => !isPublicAddress(address))
    if (inside !== undefined) throw privateAddress(host, inside)
    return undefined
  }
}

/** Names that no public DNS server knows: those without a domain, and domains that are reserved or customary for private use. */
const isLocalName = (name: string): boolean =>
  /^[^.]*$|\.(localhost|localdomain|local|internal|intranet|private|corp|home|lan|home\.arpa)$/i.test(
    name.replace(/\.$/, ''),
  )
