/** Addresses of proxies and their exceptions, as users write them. Pure, and shared with the UI. */

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    // A literal "%".
    return text
  }
}

/** `proxy.example:3128`, or a URL as in the variable `https_proxy`, which may hold the credentials. */
export function parseProxyUrl(text: string): { url: string; user: string; password: string } | undefined {
  const address = text.includes('://') ? text : `http://${text}`
  if (!URL.canParse(address)) return undefined
  const { protocol, origin, pathname, search, hash, username, password } = new URL(address)
  if (!/^https?:$/.test(protocol) || `${pathname}${search}${hash}` !== '/') return undefined
  return { url: origin, user: decoded(username), password: decoded(password) }
}

/** Servers that are reached directly. A name includes its subdomains; the empty one includes everything. */
export type Exception = { name: string; port: number | undefined } | { network: string; prefix: number }

/** An entry of the variable `no_proxy`: a name or an address with an optional port, a subnet, or `*`. */
export function parseException(text: string): Exception | undefined {
  if (text === '*') return { name: '', port: undefined }
  const [, network, prefix] = /^([\d.]+|[\da-f]*:[\da-f:]+)\/(\d{1,3})$/i.exec(text) ?? []
  if (network !== undefined) {
    const isIpv6 = network.includes(':')
    const isAddress = isIpv6 ? URL.canParse(`http://[${network}]`) : URL.parse(`http://${network}`)?.host === network
    return isAddress && Number(prefix) <= (isIpv6 ? 128 : 32) ? { network, prefix: Number(prefix) } : undefined
  }
  const bracketed = /^[\da-f]*:[\da-f]*:[\da-f:]*$/i.test(text) ? `[${text}]` : text.replace(/^\*?\./, '')
  const [, host, port] = /^(\[[^\]]+\]|[^\s:/*@?#\\]+)(?::(\d{1,5}))?$/.exec(bracketed) ?? []
  const name = host === undefined ? undefined : URL.parse(`http://${host}`)?.hostname.replace(/\.$/, '')
  return name ? { name, port: port === undefined ? undefined : Number(port) } : undefined
}

/** The entries of a list with commas, semicolons or white space between them. */
export const exceptionsIn = (text: string): string[] => text.split(/[\s,;]+/).filter(entry => entry !== '')
