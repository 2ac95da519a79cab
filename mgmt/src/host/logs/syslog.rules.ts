import { parseEndpoint } from '../../core/lib/endpoint.ts'
import type { ForwardConfig } from './forward.schema.ts'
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

/** A syslog message (RFC 5424) in a frame with its length (RFC 5425). */
export function syslogFrame(entry: LogEntry, hostName: string): Uint8Array {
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
  const message = cut(encoder.encode(`${header} \ufeff${entry.message}`), MAX_MESSAGE_BYTES)
  const length = encoder.encode(`${message.length} `)
  const frame = new Uint8Array(length.length + message.length)
  frame.set(length)
  frame.set(message, length.length)
  return frame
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
