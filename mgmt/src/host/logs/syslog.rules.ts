import { parseEndpoint } from '../../core/lib/endpoint.ts'
import type { ForwardConfig, SyslogProtocol } from './forward.schema.ts'
import type { LogEntry } from './log.schema.ts'

/** syslog facilities: kernel, and daemon as the default. */
const KERNEL = 0
const DAEMON = 3
/** Receivers have to accept 2048 bytes, and should accept 8192 (RFC 5425). */
const MAX_MESSAGE_BYTES = 8192

/** A header field: printable ASCII without spaces, `-` when empty. */
function field(text: string, length: number): string {
  const clean = text.replace(/[^\x21-\x7e]/g, '_').slice(0, length)
  return clean === '' ? '-' : clean
}

function facilityOf({ fields }: LogEntry): number {
  const stated = /^\d{1,2}$/.test(fields.SYSLOG_FACILITY ?? '') ? Number(fields.SYSLOG_FACILITY) : undefined
  if (stated !== undefined && stated <= 23) return stated
  return fields._TRANSPORT === 'kernel' ? KERNEL : DAEMON
}

const encoder = new TextEncoder()

/** Cuts UTF-8 at a character boundary. */
function cut(bytes: Uint8Array, length: number): Uint8Array {
  if (bytes.length <= length) return bytes
  let end = length
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--
  return bytes.subarray(0, end)
}

/**
 * A syslog message (RFC 5424): after its length for TLS (RFC 5425), and alone for UDP (RFC 5426). For TCP it is a line,
 * the framing of RFC 6587 that every collector reads.
 */
export function syslogFrame(entry: LogEntry, hostName: string, protocol: SyslogProtocol = 'tls'): Uint8Array {
  const priority = facilityOf(entry) * 8 + entry.priority
  const identifier = entry.identifier || entry.unit || ''
  const header = [
    `<${priority}>1`,
    entry.at,
    field(hostName, 255),
    field(identifier, 48),
    field(entry.pid === null ? '' : String(entry.pid), 128),
    field(entry.fields.MESSAGE_ID ?? '', 32),
    '-',
  ].join(' ')
  // Without a length, a line break in a message would begin a forged entry.
  const text = protocol === 'tls' ? entry.message : entry.message.replace(/\p{Cc}/gu, ' ')
  const message = cut(encoder.encode(`${header} \ufeff${text}`), MAX_MESSAGE_BYTES)
  if (protocol === 'udp') return message
  return Buffer.concat(protocol === 'tcp' ? [message, Buffer.from('\n')] : [Buffer.from(`${message.length} `), message])
}

/** Why the settings cannot be used; undefined when they can. */
export function whyNotForward(
  config: Pick<ForwardConfig, 'enabled' | 'server' | 'port'>,
): Record<string, string> | undefined {
  const { enabled, server, port } = config
  if (enabled && server === '') return { server: 'enter the syslog server' }
  const found = server === '' ? undefined : parseEndpoint(server)
  if (found !== undefined && 'problem' in found) return { server: found.problem }
  if (found?.port !== undefined) return { port: `is ${port}, but the server was given with port ${found.port}` }
  return undefined
}
