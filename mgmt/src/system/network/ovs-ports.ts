import { connect } from 'node:net'
import { z } from 'zod'
import { databasesAt } from './ovsdb.ts'

/** The ports of all bridges, from the database of Open vSwitch. Values are in the notation of RFC 7047, section 5.1. */

const SOCKET = '/run/openvswitch/db.sock'

/** A set with one element is written as that element. */
const setOf = <T>(element: z.ZodType<T>) =>
  z.union([
    z.tuple([z.literal('set'), z.array(element)]).transform(([, items]) => items),
    element.transform(item => [item]),
  ])
const optional = <T>(element: z.ZodType<T>) => setOf(element).transform(([item]) => item ?? null)
const Uuid = z.tuple([z.literal('uuid'), z.string()]).transform(([, id]) => id)
const Texts = z
  .tuple([z.literal('map'), z.array(z.tuple([z.string(), z.string()]))])
  .transform(([, entries]) => Object.fromEntries(entries))

const TABLES = {
  Bridge: z.object({ name: z.string(), ports: setOf(Uuid) }),
  Port: z.object({
    _uuid: Uuid,
    name: z.string(),
    tag: optional(z.number()),
    bond_mode: optional(z.string()),
    other_config: Texts,
    interfaces: setOf(Uuid),
  }),
  Interface: z.object({
    _uuid: Uuid,
    name: z.string(),
    ofport: optional(z.number()),
    mtu_request: optional(z.number()),
    lacp_current: optional(z.boolean()),
    external_ids: Texts,
  }),
}
const Rows = z.tuple([z.array(TABLES.Bridge), z.array(TABLES.Port), z.array(TABLES.Interface)])
const SELECTS = Object.entries(TABLES).map(([table, { shape }]) => ({
  op: 'select',
  table,
  where: [],
  columns: Object.keys(shape),
}))

/** Starts no process. */
export async function readPorts() {
  const [bridges, ports, interfaces] = Rows.parse(await databasesAt(SOCKET)('Open_vSwitch', SELECTS))
  const bridgeOf = new Map(bridges.flatMap(({ name, ports: ids }) => ids.map(id => [id, name] as const)))
  const interfaceOf = new Map(
    interfaces.map(({ _uuid, name, ofport, mtu_request, lacp_current, external_ids }) => [
      _uuid,
      { name, number: ofport, mtuRequest: mtu_request, hasLacpPartner: lacp_current, externalIds: external_ids },
    ]),
  )
  return ports.map(port => ({
    name: port.name,
    bridge: bridgeOf.get(port._uuid) ?? '',
    tag: port.tag,
    bondMode: port.bond_mode,
    otherConfig: port.other_config,
    interfaces: port.interfaces.flatMap(id => interfaceOf.get(id) ?? []),
  }))
}

/** Calls `changed` at first, and whenever a port gets or loses its number in OpenFlow or its VLAN, until the database closes. */
export async function watchPorts(
  changed: () => void,
  { signal, connected }: { signal: AbortSignal; connected(): void },
): Promise<void> {
  const socket = connect({ path: SOCKET, signal })
  const tables = { Interface: { columns: ['ofport'] }, Port: { columns: ['tag'] } }
  socket.write(JSON.stringify({ id: 0, method: 'monitor', params: ['Open_vSwitch', null, tables] }))
  socket.once('data', connected)
  for await (const _ of socket) changed()
}
