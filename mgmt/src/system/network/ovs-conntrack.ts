import { readFile } from 'node:fs/promises'
import { control } from './ovs-control.ts'

/** The connections that Open vSwitch tracks. */

/** A flush reads the whole table. */
const FLUSH_MS = 60_000
const PROTOCOL_NUMBERS = { tcp: 6, udp: 17 }

/** In the direction in which it was opened. */
export interface TrackedConnection {
  protocol: 'tcp' | 'udp'
  source: string
  destination: string
  sourcePort: number
  port: number
  backend?: { address: string; port: number }
}

const LINE = /^(tcp|udp),orig=\(src=([\da-f.:]+),dst=([\da-f.:]+),sport=(\d+),dport=(\d+)\)/
/** OVN sets this bit of the mark when a rule no longer allows a connection. */
const BLOCKED = 1
/** And this one when a load balancer has translated it. */
export const BALANCED = 2
const REPLY = /,reply=\(src=([\d.]+),dst=[\d.]+,sport=(\d+)/

/** The open connections in the output of `dpctl/dump-conntrack`. */
export const parseConnections = (dump: string): TrackedConnection[] =>
  dump.split('\n').flatMap(line => {
    const [, protocol, source = '', destination = '', sourcePort, port] = LINE.exec(line) ?? []
    const mark = Number(/,mark=(\d+)/.exec(line)?.[1] ?? 0)
    const isOpen = protocol === 'udp' || (protocol === 'tcp' && line.includes('state=ESTABLISHED'))
    if (!isOpen || (mark & BLOCKED) !== 0) return []
    const [, address, backendPort] = ((mark & BALANCED) !== 0 && REPLY.exec(line)) || []
    const balanced = address !== undefined && { backend: { address, port: Number(backendPort) } }
    return [{ protocol, source, destination, sourcePort: Number(sourcePort), port: Number(port), ...balanced }]
  })

export const trackedConnections = async (zone: number): Promise<TrackedConnection[]> =>
  parseConnections(await control('dpctl/dump-conntrack', [`zone=${zone}`]))

/** Waits until the datapath caches no flows from before now. The round that is under way may have begun too early. */
export async function awaitRevalidation(): Promise<void> {
  await control('revalidator/wait', [], FLUSH_MS)
  await control('revalidator/wait', [], FLUSH_MS)
}

/**
 * Deletes the UDP connections that a rule has ended. OVN drops all their replies, and each reply renews the entry, so a VM
 * that keeps sending to that peer would stay blocked although its rules allow it.
 */
export async function flushBlockedUdp(): Promise<void> {
  const params = [`mark=${BLOCKED}/${BLOCKED}`, `ct_nw_proto=${PROTOCOL_NUMBERS.udp}`]
  await control('dpctl/flush-conntrack', params, FLUSH_MS)
}

type Tuple = Partial<Pick<TrackedConnection, 'source' | 'destination' | 'sourcePort' | 'port'>>

/** Deletes the IPv4 connections that match, in all zones. A tuple with a port needs a protocol. */
export async function flushConnections(match: {
  protocol?: 'tcp' | 'udp'
  original: Tuple
  reply: Tuple
}): Promise<void> {
  const format = ({ source, destination, sourcePort, port }: Tuple) =>
    Object.entries({
      ct_nw_proto: match.protocol && PROTOCOL_NUMBERS[match.protocol],
      ct_nw_src: source,
      ct_nw_dst: destination,
      ct_tp_src: sourcePort,
      ct_tp_dst: port,
    })
      .flatMap(([field, value]) => (value === undefined ? [] : `${field}=${value}`))
      .join()
  await control('dpctl/flush-conntrack', [format(match.original), format(match.reply)], FLUSH_MS)
}

/** The kernel's table, which Open vSwitch shares with the packet filter. */
export async function connectionTable(): Promise<{ count: number; max: number }> {
  const read = async (name: string) => Number(await readFile(`/proc/sys/net/netfilter/nf_conntrack_${name}`, 'utf8'))
  return { count: await read('count'), max: await read('max') }
}

/** Limits the connections in each zone. Those that are open stay. */
export async function limitZones(limit: number): Promise<void> {
  await control('dpctl/ct-set-limits', [`default=${limit}`])
}

export async function zonesAtLimit(zones: readonly number[]): Promise<number[]> {
  if (zones.length === 0) return []
  const listing = await control('dpctl/ct-get-limits', [`zone=${zones.join()}`], FLUSH_MS)
  return [...listing.matchAll(/zone=(\d+),limit=(\d+),count=(\d+)/g)].flatMap(([, zone, limit, count]) =>
    Number(limit) > 0 && Number(count) >= Number(limit) ? Number(zone) : [],
  )
}
