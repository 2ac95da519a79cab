import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'

export const SyslogProtocol = z.enum(['tls', 'tcp', 'udp'])
export type SyslogProtocol = z.infer<typeof SyslogProtocol>

/** The default ports with TLS (RFC 5425), and without. */
const [SYSLOG_TLS, SYSLOG_PLAIN] = [6514, 514]

/** Accepts `server:port` in the field for the server; unchanged when that contradicts the port. */
function serverOf({ server, port }: { server: string; port: number }) {
  const found = parseEndpoint(server)
  if ('problem' in found) return { server, port }
  const isFree = found.port === undefined || [SYSLOG_TLS, SYSLOG_PLAIN, found.port].includes(port)
  return isFree ? { server: found.host, port: found.port ?? port } : { server, port }
}

/** Where the journal of a host is sent. TLS is stored without a protocol, which is what earlier levels understand. */
export const ForwardConfig = z
  .strictObject({
    enabled: z.boolean(),
    server: z.string().max(300).meta({ description: 'A name or an address; a port given with it takes precedence' }),
    port: z
      .number()
      .int()
      .min(1)
      .max(65_535)
      .default(SYSLOG_TLS)
      .meta({ description: '6514 is reserved for TLS: with `tcp` and `udp`, it becomes 514' }),
    protocol: SyslogProtocol.optional().meta({ description: '`tls` when absent' }),
    priority: z
      .number()
      .int()
      .min(0)
      .max(7)
      .default(6)
      .meta({ description: 'Entries of this severity and above are sent' }),
    ca: z
      .string()
      .max(64 * 1024)
      .nullable()
      .default(null)
      .meta({
        description: 'CA certificates (PEM) that must have issued the certificate of the server; null: public CAs',
      }),
  })
  .overwrite(({ protocol = 'tls', ...config }) => {
    const target = { ...config, ...serverOf(config) }
    return protocol === 'tls'
      ? target
      : { ...target, protocol, port: target.port === SYSLOG_TLS ? SYSLOG_PLAIN : target.port }
  })
export type ForwardConfig = z.infer<typeof ForwardConfig>

export const NOT_FORWARDED: ForwardConfig = { enabled: false, server: '', port: SYSLOG_TLS, priority: 6, ca: null }

export const ForwardState = z.strictObject({
  status: z.enum(['off', 'connecting', 'connected', 'waiting']),
  /** When this state began. */
  since: Timestamp,
  sent: z.number().int().meta({ description: 'Entries sent since the service started' }),
  lastSentAt: Timestamp.nullable(),
  behindSeconds: z.number().nullable().meta({ description: 'Lag behind the newest entry' }),
  lastError: z.strictObject({ at: Timestamp, message: z.string() }).nullable(),
})
export type ForwardState = z.infer<typeof ForwardState>

export const Forward = z.strictObject({ config: ForwardConfig, state: ForwardState })
export type Forward = z.infer<typeof Forward>
