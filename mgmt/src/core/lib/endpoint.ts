/** A host on the network, with its port if one was given. */
export interface Endpoint {
  host: string
  port: number | undefined
}

const SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i
const LABEL = /^[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?$/i
const IPV4 = /^((25[0-5]|2[0-4]\d|1?\d?\d)(\.(?!$)|$)){4}$/

const NO_NAME = 'enter a host name or an IP address'

/** An IPv6 address in its canonical form. `URL` is the parser that Node and browsers share. */
function parseIpv6(text: string): string | undefined {
  if (!/^[0-9a-f:.]+$/i.test(text) || !URL.canParse(`http://[${text}]`)) return undefined
  return new URL(`http://[${text}]`).hostname.slice(1, -1)
}

/** A DNS name without its trailing dot; international names are converted to Punycode. */
function parseName(text: string): string | undefined {
  const isForeign = /[^\x20-\x7e]/.test(text) && URL.canParse(`http://${text}`)
  const name = (isForeign ? new URL(`http://${text}`).hostname : text).replace(/\.$/, '')
  const labels = name.split('.')
  // A name that ends in a number is an address, or a mistyped one.
  const isNumber = /^\d+$/.test(labels.at(-1) ?? '')
  return name.length <= 253 && !isNumber && labels.every(label => LABEL.test(label)) ? name : undefined
}

/** Addresses with leading zeros are rejected, because other programs read them as octal. */
const parseIpv4 = (text: string): string | undefined => (IPV4.test(text) && !/(^|\.)0\d/.test(text) ? text : undefined)

/**
 * Parses a host as users enter it: a name or an address, with or without a port, also when copied from a browser's
 * address bar. Pure.
 */
export function parseEndpoint(text: string): Endpoint | { problem: string } {
  const written = text.trim().replace(SCHEME, '').replace(/\/$/, '')
  if (/[/?#@]/.test(written)) return { problem: `${NO_NAME}, without a path or a user` }
  const ipv6 = parseIpv6(written)
  if (ipv6 !== undefined) return { host: ipv6, port: undefined }
  const [, inBrackets, plain, digits] = /^(?:\[(.*)\]|([^:]*))(?::([^:]*))?$/.exec(written) ?? []
  const host = inBrackets === undefined ? (parseIpv4(plain ?? '') ?? parseName(plain ?? '')) : parseIpv6(inBrackets)
  if (host === undefined) return { problem: NO_NAME }
  if (digits === undefined) return { host, port: undefined }
  const port = /^\d{1,5}$/.test(digits) ? Number(digits) : 0
  return port >= 1 && port <= 65_535 ? { host, port } : { problem: 'enter a port from 1 to 65535' }
}

/** The same for a protocol with a fixed port. */
export function parseHostOn(only: number, text: string): { host: string } | { problem: string } {
  const found = parseEndpoint(text)
  if ('problem' in found) return found
  const { host, port } = found
  if (port === undefined || port === only) return { host }
  return { problem: `omit the port: it is always ${only} here` }
}
