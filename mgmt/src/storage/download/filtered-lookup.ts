import type { LookupAddress } from 'node:dns'
import type { LookupFunction } from 'node:net'

export type ListLookup = (
  name: string,
  options: { all: true; family?: number | 'IPv4' | 'IPv6' },
  callback: (error: NodeJS.ErrnoException | null, found: LookupAddress[]) => void,
) => void

/**
 * Removes addresses that are not allowed. The connection uses this result and does not resolve the name again, so no
 * DNS server can return one address for the check and another one for the connection.
 */
export function filteredLookup(
  lookup: ListLookup,
  isAllowed: (address: string) => boolean,
  refusal: (address: string) => Error,
): LookupFunction {
  return (name, { all, family }, callback) => {
    lookup(name, { all: true, ...(family === undefined ? {} : { family }) }, (error, found) => {
      if (error !== null) return callback(error, [])
      const allowed = found.filter(({ address }) => isAllowed(address))
      const [first] = allowed
      if (first === undefined) return callback(refusal(found[0]?.address ?? name), [])
      if (all === true) callback(null, allowed)
      else callback(null, first.address, first.family)
    })
  }
}
