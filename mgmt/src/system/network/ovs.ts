import { z } from 'zod'
import { exec } from '../exec.ts'

/** ovs-vsctl(8) and ovs-ofctl(8): bridges of Open vSwitch. */

/** Seconds to wait for ovs-vswitchd to apply a change of the database. */
const WAIT = '--timeout=20'

/** Output of `--format=json`: rows by position, with values in OVSDB's notation (RFC 7047, section 5.1). */
const Table = z.object({ headings: z.array(z.string()), data: z.array(z.array(z.unknown())) })
const OvsMap = z.tuple([z.literal('map'), z.array(z.tuple([z.string(), z.string()]))])

export interface OvsBridge {
  name: string
  externalIds: Record<string, string>
}

/** Parses the output of `list Bridge` with the columns `name` and `external_ids`. */
export function parseBridges(json: string): OvsBridge[] {
  const { headings, data } = Table.parse(JSON.parse(json))
  const [name, ids] = [headings.indexOf('name'), headings.indexOf('external_ids')]
  return data.map(row => ({
    name: z.string().parse(row[name]),
    externalIds: Object.fromEntries(OvsMap.parse(row[ids])[1]),
  }))
}

export async function listBridges(): Promise<OvsBridge[]> {
  const args = [WAIT, '--format=json', '--columns=name,external_ids', 'list', 'Bridge']
  return parseBridges((await exec('ovs-vsctl', args)).stdout)
}

/** Creates a learning bridge with a fixed MAC address, or applies these settings to an existing one. */
export async function ensureBridge(name: string, mac: string, externalIds: Record<string, string>): Promise<void> {
  const ids = Object.entries(externalIds).map(([key, value]) => `external-ids:${key}="${value}"`)
  await exec('ovs-vsctl', [
    ...[WAIT, '--may-exist', 'add-br', name, '--', 'set', 'Bridge', name, 'fail-mode=standalone'],
    `other-config:hwaddr="${mac}"`,
    ...ids,
  ])
}

/** Adds OpenFlow rules, or replaces those with the same match. They are lost when ovs-vswitchd ends. */
export async function addFlows(bridge: string, flows: readonly string[]): Promise<void> {
  await exec('ovs-ofctl', [WAIT, 'add-flows', bridge, '-'], { input: `${flows.join('\n')}\n` })
}

/** Replaces the flows that `match` selects, atomically. */
export async function replaceFlows(bridge: string, match: string, flows: readonly string[]): Promise<void> {
  const input = [`delete ${match}`, ...flows.map(flow => `add ${flow}`), ''].join('\n')
  await exec('ovs-ofctl', [WAIT, '--bundle', '--no-names', 'add-flows', bridge, '-'], { input })
}

export async function flowsInTable(bridge: string, table: number): Promise<string[]> {
  const args = [WAIT, '--no-names', '--no-stats', 'dump-flows', bridge, `table=${table}`]
  return (await exec('ovs-ofctl', args)).stdout.split('\n')
}

/** Without a `match`, all of them. */
export async function deleteFlows(bridge: string, match?: string): Promise<void> {
  await exec('ovs-ofctl', [WAIT, 'del-flows', bridge, ...(match === undefined ? [] : [match])])
}

/** Removes a bridge with its ports; does nothing when it does not exist. */
export async function deleteBridge(name: string): Promise<void> {
  await exec('ovs-vsctl', [WAIT, '--if-exists', 'del-br', name])
}

/** Sets values of `external_ids` of Open vSwitch itself. */
export async function setExternalIds(ids: Record<string, string>): Promise<void> {
  const values = Object.entries(ids).map(([key, value]) => `external-ids:${key}="${value}"`)
  await exec('ovs-vsctl', [WAIT, 'set', 'Open_vSwitch', '.', ...values])
}

/** Creates a bridge that drops everything until a controller has set its flows. */
export async function ensureControlledBridge(name: string, mtu: number): Promise<void> {
  await transact([
    ['--may-exist', 'add-br', name],
    ['set', 'Bridge', name, 'fail-mode=secure'],
    ['set', 'Interface', name, `mtu_request=${mtu}`],
  ])
}

export interface InternalPort {
  name: string
  mac: string
  mtu: number
  /** By which a controller finds it. */
  interfaceId: string
}

/** Creates an interface of the host on a bridge. */
export async function ensureInternalPort(bridge: string, { name, mac, mtu, interfaceId }: InternalPort): Promise<void> {
  await exec('ovs-vsctl', [
    ...[WAIT, '--may-exist', 'add-port', bridge, name, '--', 'set', 'Interface', name, 'type=internal'],
    ...[`mac="${mac}"`, `mtu_request=${mtu}`, `external-ids:iface-id="${interfaceId}"`],
  ])
}

export async function listPorts(bridge: string): Promise<string[]> {
  return (await exec('ovs-vsctl', [WAIT, 'list-ports', bridge])).stdout.split('\n').filter(Boolean)
}

export async function deletePort(bridge: string, name: string): Promise<void> {
  await exec('ovs-vsctl', [WAIT, '--if-exists', 'del-port', bridge, name])
}

/** Removes a port from whichever bridge has it. */
export const unplugPort = (name: string): Promise<void> => transact([['--if-exists', 'del-port', name]])

/** Runs commands as one transaction. */
export async function transact(commands: readonly (readonly string[])[]): Promise<void> {
  if (commands.length > 0) await exec('ovs-vsctl', [WAIT, ...commands.flatMap(command => ['--', ...command])])
}

/** Runs OpenFlow actions on Ethernet frames, in their order, as if they had arrived at `port`. */
export async function sendFrames(
  bridge: string,
  frames: readonly Buffer[],
  actions: string,
  port: number | 'controller' = 'controller',
): Promise<void> {
  const lines = frames.map(frame => `packet-out in_port=${port} packet=${frame.toString('hex')} actions=${actions}\n`)
  await exec('ovs-ofctl', [WAIT, '--protocols=OpenFlow15', 'bundle', bridge, '-'], { input: lines.join('') })
}

/** A bridge of OVN can have 100,000 flows. */
const MAX_DUMP_BYTES = 64 * 1024 ** 2

/** How many packets the flows with each cookie have matched. */
export async function packetsByCookie(bridge: string): Promise<Map<number, number>> {
  const { stdout } = await exec('ovs-ofctl', [WAIT, '--no-names', 'dump-flows', bridge], { maxOutput: MAX_DUMP_BYTES })
  const packets = new Map<number, number>()
  for (const [, cookie, count] of stdout.matchAll(/cookie=(0x[\da-f]+), [^\n]*?n_packets=(\d+)/g))
    packets.set(Number(cookie), (packets.get(Number(cookie)) ?? 0) + Number(count))
  return packets
}
