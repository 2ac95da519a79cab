import type { FoundHost } from '../../../../mgmt/api-types.ts'

/** Address to connect to, with the port when it is not that of HTTPS. */
export function addressOf({ address, port }: Pick<FoundHost, 'address' | 'port'>): string {
  const host = address.includes(':') ? `[${address}]` : address
  return port === 443 ? host : `${host}:${port}`
}

/** Heading of the list of hosts that can be added. */
export const foundTitle = (count: number): string =>
  count === 1 ? '1 host found on the network' : `${count} hosts found on the network`
