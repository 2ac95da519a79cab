import { z } from 'zod'
import { normalAddress } from '../../core/lib/ip.ts'
import { interfaceNames } from '../../system/network/ip.ts'
import * as ovs from '../../system/network/ovs.ts'
import { BALANCED, trackedConnections } from '../../system/network/ovs-conntrack.ts'
import { readPorts } from '../../system/network/ovs-ports.ts'
import { databasesAt, type OvsdbRow } from '../../system/network/ovsdb.ts'
import { journalBackwards } from '../../system/systemd/journalctl.ts'
import { NOT_FROM_GUEST } from '../overlay/migration/arrival.render.ts'
import { CONTROLLER, SOCKET } from '../overlay/overlay.driver.ovn.ts'
import { INTEGRATION_BRIDGE } from '../overlay/overlay.rules.ts'
import { parseAclLog } from './acl-log.parse.ts'
import type { FilterDriver, PortState } from './filter.driver.ts'
import { frameOf, framesOf, hairpinsIn } from './frames.rules.ts'

const databases = databasesAt(SOCKET)
const switchDatabase = databasesAt('/run/openvswitch/db.sock')
const LOG_MS = 7 * 24 * 3600 * 1000
const SEARCH_MS = 4_000

const Uuid = z.tuple([z.literal('uuid'), z.string()])
const Texts = z.tuple([z.literal('map'), z.array(z.tuple([z.string(), z.string()]))])

/** The first digits of a row's UUID: an ACL's are the `stage-hint` of its logical flows, and theirs are the cookie. */
const hintOf = (row: OvsdbRow) => Uuid.parse(row._uuid)[1].slice(0, 8)

/** ovn-controller tracks the connections of each port in a zone of its own, and the SNAT of each switch in another. */
async function zoneOf(name: string): Promise<number | undefined> {
  const where = [['name', '==', INTEGRATION_BRIDGE]]
  const [[row] = []] = await switchDatabase('Open_vSwitch', [{ op: 'select', table: 'Bridge', where }])
  const zone = row && new Map(Texts.parse(row.external_ids)[1]).get(`ct-zone-${name}`)
  return zone === undefined ? undefined : Number(zone)
}

const adoptHairpins: FilterDriver['adopt'] = async ({ id, networkId, mac }, connections) => {
  const hairpins = hairpinsIn(connections)
  if (hairpins.length === 0) return
  const zone = await zoneOf(`${networkId}_snat`)
  const where = [['external_ids', 'includes', ['map', [['iface-id', id]]]]]
  const [[tap] = []] = await switchDatabase('Open_vSwitch', [{ op: 'select', table: 'Interface', where }])
  if (zone === undefined || tap === undefined) throw new Error('the network adapter is not connected to OVN')
  for (const [source, own] of Map.groupBy(hairpins, each => each.source))
    await ovs.sendFrames(
      INTEGRATION_BRIDGE,
      own.flatMap(({ frames }) => frames),
      `ct(commit,zone=${zone},nat(src=${source}))`,
    )
  // OVN only returns replies after it has seen a packet of the client. The guest ignores this one, which is out of sequence.
  const openers = hairpins.flatMap(({ sent }) => (sent.protocol === 'tcp' ? frameOf(sent, mac) : []))
  if (openers.length > 0)
    await ovs.sendFrames(INTEGRATION_BRIDGE, openers, `${NOT_FROM_GUEST},resubmit(,0)`, Number(tap.ofport))
}

export const createOvnFilter = (): FilterDriver => ({
  async portStates() {
    const existing = new Set(await interfaceNames())
    const states = new Map<string, PortState>()
    for (const { name, bridge, interfaces } of await readPorts()) {
      const { 'attached-mac': mac, 'ovn-installed': isInstalled } = interfaces[0]?.externalIds ?? {}
      if (mac === undefined || !existing.has(name)) continue
      states.set(mac, bridge !== INTEGRATION_BRIDGE ? 'bypassed' : isInstalled === 'true' ? 'connected' : 'waiting')
    }
    return states
  },

  async hits(names) {
    const select = (table: string, condition: unknown[]) => ({
      op: 'select',
      table,
      where: [condition],
      columns: ['_uuid'],
    })
    const found = await databases(
      'OVN_Northbound',
      names.map(name => select('ACL', ['name', '==', name])),
    )
    const acls = names.flatMap((name, index) => (found[index] ?? []).map(row => ({ name, hint: hintOf(row) })))
    if (acls.length === 0) return new Map()
    const flows = await databases(
      'OVN_Southbound',
      acls.map(({ hint }) => select('Logical_Flow', ['external_ids', 'includes', ['map', [['stage-hint', hint]]]])),
    )
    const packets = await ovs.packetsByCookie(INTEGRATION_BRIDGE)
    const sumOf = (rows: OvsdbRow[] = []) =>
      rows.reduce((sum, row) => sum + (packets.get(Number.parseInt(hintOf(row), 16)) ?? 0), 0)
    const hits = new Map<string, number>()
    for (const [index, { name }] of acls.entries()) hits.set(name, (hits.get(name) ?? 0) + sumOf(flows[index]))
    return hits
  },

  async log(groupId, limit) {
    const match = { unit: CONTROLLER, text: groupId, since: Date.now() - LOG_MS }
    const packets = []
    for await (const { realtime, fields } of journalBackwards(match, undefined, AbortSignal.timeout(SEARCH_MS))) {
      const packet = parseAclLog(fields.get('MESSAGE') ?? '')
      if (packet !== undefined) packets.push({ ...packet, at: new Date(realtime / 1000).toISOString() })
      if (packets.length === limit) break
    }
    return packets
  },

  async connectionsOf(adapterId) {
    const zone = await zoneOf(adapterId)
    return (zone === undefined ? [] : await trackedConnections(zone)).map(each => ({
      ...each,
      adapterId,
      source: normalAddress(each.source) ?? each.source,
      destination: normalAddress(each.destination) ?? each.destination,
    }))
  },

  async adopt(adapter, connections) {
    const zone = await zoneOf(adapter.id)
    if (zone === undefined) throw new Error('the network adapter has no port in OVN')
    const byTranslation = Map.groupBy(connections, ({ backend }) =>
      backend ? `,nat(dst=${backend.address}:${backend.port}),exec(set_field:${BALANCED}->ct_mark)` : '',
    )
    await Promise.all(
      [...byTranslation].map(([translation, own]) =>
        ovs.sendFrames(INTEGRATION_BRIDGE, own.flatMap(framesOf), `ct(commit,zone=${zone}${translation})`),
      ),
    )
    await adoptHairpins(adapter, connections)
  },
})
