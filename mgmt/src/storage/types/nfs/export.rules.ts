import { parseEndpoint } from '../../../core/lib/endpoint.ts'

/** A directory that an NFS server exports. */
export interface NfsExport {
  /** A name or an address, IPv6 without brackets. */
  server: string
  port: number | undefined
  path: string
}

const SCHEME = /^nfs4?:\/\//i
const NO_PATH = 'include the exported directory, such as nas.example:/srv/vms'

/** Splits `host:/path`, `host:port/path`, `host/path`; only the first slash can belong to both. */
function split(text: string): { host: string; path: string | undefined } {
  const slash = text.indexOf('/')
  if (slash === -1) return { host: text, path: undefined }
  return { host: text.slice(0, slash).replace(/:$/, ''), path: text.slice(slash) }
}

/** An address in which only the last colon was the separator of the path: `fd00:::/srv` is `fd00::`. */
const withColons = (host: string): string => (/[^:]:$/.test(host) ? `${host}:` : host)

function cleanPath(text: string): string | { problem: string } {
  const path = `/${text.trim()}`.replace(/\/{2,}/g, '/').replace(/(?<=.)\/$/, '')
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  if (/[\x00-\x1f\x7f]/.test(path)) return { problem: 'the exported directory contains an invalid character' }
  if (path.split('/').includes('..')) return { problem: 'the exported directory must not contain ".."' }
  return path
}

/**
 * Parses an export as users enter it: server and directory in two fields, or both in the first one, as `mount`, a URL or
 * an export list write them. Pure.
 */
export function parseExport(server: string, path?: string): NfsExport | { problem: string } {
  const written = server.trim()
  if (written.startsWith('\\\\') || /^(smb|cifs):/i.test(written)) {
    return { problem: 'this is a Windows share; export the directory over NFS to use it' }
  }
  const { host, path: inServer } = split(written.replace(SCHEME, ''))
  const named = path?.trim() || inServer
  if (path?.trim() && inServer !== undefined && inServer !== '/') {
    return { problem: 'the exported directory is given twice: enter only the server here' }
  }
  const endpoint = parseEndpoint(withColons(host))
  if ('problem' in endpoint) return endpoint
  if (named === undefined) return { problem: NO_PATH }
  const clean = cleanPath(named)
  return typeof clean === 'string' ? { server: endpoint.host, port: endpoint.port, path: clean } : clean
}

/** In the form that mount(8) expects. */
export const deviceOf = ({ server, path }: NfsExport): string =>
  `${server.includes(':') ? `[${server}]` : server}:${path}`

const unquoted = (text: string) => text.trim().replace(/^(["'])(.*)\1$/, '$2')

/**
 * Text that users paste along with an export, and that would otherwise become part of its path. The first match
 * applies.
 */
const NO_EXPORT: readonly [RegExp, string][] = [
  [
    /^(?!nfs4?:|smb:|cifs:)[a-z][a-z0-9+.-]*:\/\/./i,
    'this is not an NFS server address: use the form nas.example:/srv/vms',
  ],
  [/^(sudo\s+)?mount(\.nfs4?)?\s/, 'this is a command: enter only its export, such as nas.example:/srv/vms'],
  [
    /\s\S+\s+nfs4?(\s|$)/,
    'this is a line of fstab or mount: enter only its first column, such as nas.example:/srv/vms',
  ],
  [
    /\s(\S*\((\w+,)*(rw|ro|a?sync|\w+_squash|\w+_check)[,)]|\(everyone\)|\*|[\d.]{7,15}(\/\d+)?(,|$))/,
    'this is a line of an export list: enter only the directory, without its clients',
  ],
  [
    /^nfs4?:\/\/[^?]*\?|[?,\s](-o\s|\w*(vers|version|options|proto|size|timeo)=)/i,
    'mount options cannot be set: enter the export without them, and choose the NFS version separately',
  ],
]

/** A URL encodes characters as `%20`, fstab and export lists as `\040`. Undefined when that is malformed. */
function decoded(text: string): string | undefined {
  const isUrl = SCHEME.test(text)
  const octal = (escapes: string) =>
    escapes.replace(/\\(\d{3})/g, (_, code: string) => `%${Number.parseInt(code, 8).toString(16).padStart(2, '0')}`)
  try {
    if (isUrl) return decodeURIComponent(text)
    return text.replace(/(\\[0-3][0-7]{2})+/g, escapes => decodeURIComponent(octal(escapes))).replaceAll('\\ ', ' ')
  } catch {
    return undefined
  }
}

/**
 * The same for input, which may be copied from a file or from another product: it is decoded, and refused when it is more
 * than an export. Stored pools are not read this way, because their directories may have any name.
 */
export function readExport(server: string, path = ''): NfsExport | { problem: string } {
  const fields = [server, path].map(unquoted)
  const problem = NO_EXPORT.find(([pattern]) => fields.some(field => pattern.test(field)))?.[1]
  if (problem !== undefined) return { problem }
  const [host, directory] = fields.map(field => (field.startsWith('\\\\') ? field : decoded(field)))
  if (host === undefined || directory === undefined)
    return { problem: 'the exported directory is not encoded correctly' }
  if (directory.startsWith('\\\\')) return parseExport(directory)
  if (/^[a-z]:[\\/]|\\/i.test(directory))
    return { problem: 'this is a Windows path: enter the name under which it is exported, such as /vms' }
  if (!SCHEME.test(directory) && !/^[^/]+:\//.test(directory)) return parseExport(host, directory)

  const whole = parseExport(directory)
  if ('problem' in whole || host === '') return whole
  const named = parseExport(host, '/')
  if ('problem' in named) return named
  if (named.server.toLowerCase() === whole.server.toLowerCase()) return { ...whole, port: whole.port ?? named.port }
  return {
    problem: `two servers are given, ${named.server} and ${whole.server}: enter only the directory in its field`,
  }
}
