import { parseEndpoint } from '../../../core/lib/endpoint.ts'

/** Parses the details of an external cluster, as users paste them from its configuration or its tools. Pure. */

type Problem = { problem: string }

const MOST_MONITORS = 16
const SETTING = /^\s*"?mon[_ -]host"?\s*[=:]/i
/** The addresses of one monitor in brackets, or a single address. */
const ENTRY = /\[\s*v[12]:(?:[^[\]]|\[[^[\]]*\])*\]|[^\s,;]+/g
/** `v2:192.0.2.5:3300/0`; Rook writes the name of the monitor before it. */
const ADDRESS = /^(?:[a-z]{1,2}=)?(v[12]:)?([^/]+)(?:\/0)?$/

function parseAddress(text: string): string | undefined {
  const [, protocol = '', address = ''] = ADDRESS.exec(text) ?? []
  const found = parseEndpoint(address)
  if ('problem' in found) return undefined
  const host = found.host.includes(':') ? `[${found.host}]` : found.host
  return `${protocol}${host}${found.port === undefined ? '' : `:${found.port}`}`
}

function parseEntry(entry: string): string | undefined {
  if (!/^\[\s*v[12]:.*\]$/s.test(entry)) return parseAddress(entry)
  const addresses = entry
    .slice(1, -1)
    .trim()
    .split(/[\s,]+/)
    .map(parseAddress)
  return addresses.includes(undefined) ? undefined : `[${addresses.join(',')}]`
}

/** The monitors in a list of addresses, a line of ceph.conf, or the output of `ceph mon dump`. One entry for each. */
export function parseMonitors(text: string): string[] | Problem {
  const list = text
    .replace(SETTING, '')
    .replace(/\s#.*/g, '')
    .replace(/(^|\s)\d+: (\S+) mon\.\S+/g, ' $2')
    .replace(/^\s*\[(\s*["'].*)\]\s*$/s, '$1')
    .replace(/["']/g, ' ')
  const monitors = new Set<string>()
  for (const entry of list.match(ENTRY) ?? []) {
    const monitor = parseEntry(entry)
    if (monitor === undefined || monitor.length > 255)
      return {
        problem: `"${entry.slice(0, 60)}" is not a monitor address, such as 192.0.2.5 or mon1.example:3300`,
      }
    monitors.add(monitor)
  }
  if (monitors.size === 0) return { problem: 'enter the address of a monitor' }
  return monitors.size > MOST_MONITORS ? { problem: `enter at most ${MOST_MONITORS} monitors` } : [...monitors]
}

/** Characters that Ceph accepts in the name of a pool or a user, without those that have a meaning in a path. */
export const CEPH_NAME = /^[A-Za-z0-9][A-Za-z0-9_.-]*$/
const LONGEST_NAME = 100

function parseName(name: string, what: string): string | Problem {
  if (CEPH_NAME.test(name) && name.length <= LONGEST_NAME) return name
  return {
    problem: `enter the name of the ${what}: up to ${LONGEST_NAME} letters, digits, dots, dashes and underscores, beginning with a letter or digit`,
  }
}

/** Also as `ceph auth ls` and keyrings write it. */
export const parseUser = (text: string): string | Problem =>
  parseName(
    text
      .trim()
      .replace(/^\[(.*)\]$/, '$1')
      .replace(/^client\./, ''),
    'user',
  )

export const NO_NAMESPACES = 'RADOS namespaces are not supported: enter a pool that is dedicated to these hosts'
export const NO_DATA_POOL = 'separate data pools and erasure coding are not supported: enter one replicated pool'

export const parsePool = (text: string): string | Problem =>
  text.includes('/') ? { problem: NO_NAMESPACES } : parseName(text.trim(), 'pool')
