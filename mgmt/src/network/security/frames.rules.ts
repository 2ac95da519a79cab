import { numberOf, versionOf } from '../../core/lib/ip.ts'
import type { OpenConnection } from './connection.schema.ts'

/** Empty packets from which connection tracking picks up a connection. Pure. */

type Connection = Omit<OpenConnection, 'adapterId'>

const PROTOCOLS = { tcp: 6, udp: 17 }
const RECEIVER_MAC = '02:00:00:00:00:01'
const TTL = 64

const words = (...values: number[]) => Buffer.from(values.flatMap(value => [value >> 8, value & 0xff]))
const bytesOf = (address: string) =>
  Buffer.from(
    numberOf(address)
      .toString(16)
      .padStart(versionOf(address) === 4 ? 8 : 32, '0'),
    'hex',
  )

/** RFC 1071. Packets with a wrong checksum are not tracked. */
function checksum(...parts: Buffer[]): number {
  const bytes = Buffer.concat(parts)
  let sum = 0
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at)
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16)
  return ~sum & 0xffff || 0xffff
}

/** An acknowledgement without data, or an empty datagram. */
const segmentOf = ({ protocol, sourcePort, port }: Connection, sum: number) =>
  protocol === 'tcp' ? words(sourcePort, port, 0, 0, 0, 0, 0x5010, 0xffff, sum, 0) : words(sourcePort, port, 8, sum)

/** `mac` is that of the sender. */
export function frameOf(connection: Connection, mac = '02:00:00:00:00:02'): Buffer {
  const addresses = Buffer.concat([bytesOf(connection.source), bytesOf(connection.destination)])
  const [protocol, blank] = [PROTOCOLS[connection.protocol], segmentOf(connection, 0)]
  const segment = segmentOf(connection, checksum(addresses, words(protocol, blank.length), blank))
  const ipv4 = (sum: number) => words(0x4500, 20 + segment.length, 0, 0, (TTL << 8) | protocol, sum)
  const header =
    versionOf(connection.source) === 4
      ? [words(0x0800), ipv4(checksum(ipv4(0), addresses))]
      : [words(0x86dd), words(0x6000, 0, segment.length, (protocol << 8) | TTL)]
  return Buffer.concat([Buffer.from(`${RECEIVER_MAC}${mac}`.replaceAll(':', ''), 'hex'), ...header, addresses, segment])
}

function replyOf(connection: Connection): Connection {
  const { protocol, source, destination, sourcePort, port, backend = { address: destination, port } } = connection
  return { protocol, source: backend.address, destination: source, sourcePort: backend.port, port: sourcePort }
}

/** One packet in the direction in which the connection was opened, and its reply. */
export const framesOf = (connection: Connection): Buffer[] => [frameOf(connection), frameOf(replyOf(connection))]

/**
 * The connections that a load balancer has returned to their own VM. Each is tracked twice: as the VM sent it, and as it
 * arrived, from `source`. `frames` pick up the translation between the two.
 */
export function hairpinsIn(connections: readonly Connection[]) {
  const returned = connections.filter(({ source, backend }) => backend?.address === source)
  return returned.flatMap(sent => {
    const arrived = connections.find(
      ({ protocol, destination, sourcePort, port }) =>
        protocol === sent.protocol &&
        destination === sent.source &&
        sourcePort === sent.sourcePort &&
        port === sent.backend?.port,
    )
    if (arrived === undefined) return []
    const frames = [frameOf({ ...arrived, source: sent.source }), frameOf(replyOf(arrived))]
    return [{ sent, source: arrived.source, frames }]
  })
}
