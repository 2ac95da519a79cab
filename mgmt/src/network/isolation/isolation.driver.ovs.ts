import { hash } from 'node:crypto'
import { oneByOne } from '../../core/lib/together.ts'
import * as ip from '../../system/network/ip.ts'
import * as nft from '../../system/network/nft.ts'
import * as ovs from '../../system/network/ovs.ts'
import { connectionTable, limitZones, zonesAtLimit } from '../../system/network/ovs-conntrack.ts'
import { control, flowsOf } from '../../system/network/ovs-control.ts'
import { readPorts, watchPorts } from '../../system/network/ovs-ports.ts'
import { INTEGRATION_BRIDGE } from '../overlay/overlay.rules.ts'
import { CONNECTIONS_TABLE, LIMITED_SETS, renderConnections } from './connections/connections.render.ts'
import { zoneLimitOf } from './connections/connections.rules.ts'
import type { IsolationDriver } from './isolation.driver.ts'
import { parseRefusals } from './ports/blocked.rules.ts'
import type { BridgePlan } from './ports/ports.plan.ts'
import { COOKIE, renderPorts, TABLE } from './ports/ports.render.ts'
import { REACH_TABLE, renderReach } from './reach/reach.render.ts'

/** No frame matches this flow. Its cookie tells which checks a bridge has, without reading all its flows. */
const VERSION_MATCH = 'reg9=0x6c7178'

async function versionOn(bridge: string): Promise<number | undefined> {
  const cookie = Number(/cookie (0x[\da-f]+)/.exec(await control('ofproto/trace', [bridge, VERSION_MATCH]))?.[1])
  return cookie >= COOKIE ? cookie : undefined
}

function flowsFor(bridge: string, plan: BridgePlan) {
  const flows = renderPorts(bridge, plan)
  const version = COOKIE + Number.parseInt(hash('sha256', flows.join()).slice(0, 10), 16)
  const marker = `cookie=${version},priority=65001,${VERSION_MATCH},actions=drop`
  return { version, flows: [marker, ...flows.map(flow => `cookie=${COOKIE},${flow}`)] }
}

/** Returns a function that runs a script, unless its table is still as that script has left it. */
function keeperOf(table: string) {
  let last: { script: string; listing: string | undefined } | undefined
  // Elements come and go with the guests' connections.
  const list = async () => (await nft.listTable(table))?.replace(/^\t\telements = {[^}]*}\n/gm, '')
  return async (script: string) => {
    if (script === last?.script && last.listing === (await list())) return
    await nft.run(script)
    last = { script, listing: await list() }
  }
}

export function createOvsIsolation(): IsolationDriver {
  const [keepReach, keepConnections] = [keeperOf(REACH_TABLE), keeperOf(CONNECTIONS_TABLE)]
  const rendered = new WeakMap<BridgePlan, ReturnType<typeof flowsFor>>()
  /** The bridges that may have checks. Undefined at first: an earlier process of this service may have left some. */
  let checked: Set<string> | undefined
  let parsesTwoTags = false

  const checkBridge = async (bridge: string, plan: BridgePlan | undefined) => {
    const wanted = plan && (rendered.get(plan) ?? flowsFor(bridge, plan))
    if (plan && wanted) rendered.set(plan, wanted)
    if (wanted?.version !== (await versionOn(bridge))) {
      // Otherwise the second tag of a trunk would hide the addresses behind it. OVN sets the same.
      if (!parsesTwoTags && plan?.owned.length && plan.ports.some(({ segment }) => segment.vlan === null)) {
        await ovs.transact([['set', 'Open_vSwitch', '.', 'other_config:vlan-limit=0']])
        parsesTwoTags = true
      }
      await ovs.replaceFlows(bridge, `cookie=${COOKIE}/${COOKIE}`, wanted?.flows ?? [])
    }
    if (plan === undefined) checked?.delete(bridge)
  }

  return {
    async observe() {
      const all = await readPorts()
      const portOf = new Map(all.map(({ name, bridge, tag }) => [name, { bridge, vlan: tag }]))
      return {
        ports: all.flatMap(({ bridge, tag, interfaces: [first] }) => {
          const { 'attached-mac': mac, 'vm-id': vmId } = first?.externalIds ?? {}
          const number = first?.number ?? -1
          return mac === undefined || number < 1 ? [] : { bridge, number, vlan: tag, mac, vmId }
        }),
        interfaces: ip
          .addresses()
          .flatMap(({ name, cidr, mac }) => (name === 'lo' ? [] : { cidr, mac, port: portOf.get(name) })),
      }
    },

    watchPorts: changed => context => watchPorts(changed, context),

    async checkPorts(plans) {
      if (checked?.size === 0 && plans.size === 0) return
      const bridges = new Set((await readPorts()).map(({ bridge }) => bridge))
      checked = (checked ?? bridges).union(plans).intersection(bridges)
      await oneByOne([...checked], bridge => checkBridge(bridge, plans.get(bridge)))
    },

    async refusals(bridge) {
      // OVN's bridge has too many flows to list them all.
      if (bridge === INTEGRATION_BRIDGE) return parseRefusals(await ovs.flowsInTable(bridge, TABLE.report))
      return parseRefusals((await flowsOf(bridge)).filter(flow => flow.includes(`table_id=${TABLE.report},`)))
    },

    limitReach: (networks, closed) => keepReach(renderReach(networks, closed)),

    connectionTable,

    async limitConnections(shares, senders) {
      await keepConnections(renderConnections(shares, senders))
      await limitZones(zoneLimitOf(shares))
    },

    async atLimit() {
      const senders = await Promise.all(LIMITED_SETS.map(set => nft.elementsOf(CONNECTIONS_TABLE, set)))
      const ids = (await ovs.listBridges()).find(({ name }) => name === INTEGRATION_BRIDGE)?.externalIds ?? {}
      const zones = Object.entries(ids).flatMap(([key, zone]) =>
        key.startsWith('ct-zone-') ? { name: key.slice('ct-zone-'.length), zone: Number(zone) } : [],
      )
      const full = await zonesAtLimit(zones.map(({ zone }) => zone))
      return [...senders.flat(), ...zones.flatMap(({ name, zone }) => (full.includes(zone) ? name : []))]
    },
  }
}
