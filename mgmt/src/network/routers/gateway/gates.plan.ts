import { gateOf, isGate } from '../devices.rules.ts'
import type { PlannedRouter } from '../routing.plan.ts'

/** Commands of ovs-vsctl(8) that give each router with an uplink its gate. Pure. */

interface SwitchPort {
  readonly name: string
  readonly bridge: string
  readonly tag: number | null
}

const patch = (bridge: string, name: string, peer: string, ...settings: string[]) => [
  ['--if-exists', 'del-port', name],
  ['add-port', bridge, name, ...settings],
  ['set', 'Interface', name, 'type=patch', `options:peer=${peer}`],
]
const outerPortOf = (gate: string) => `${gate}-outer`

export const gatesOf = (routers: readonly PlannedRouter[]): string[] =>
  routers.flatMap(({ id, uplink }) => (uplink ? gateOf(id) : []))

/** Every host has every gate, so that a failover only has to open it. In the mode `secure`, it is closed without flows. */
export function planGates(routers: readonly PlannedRouter[], ports: readonly SwitchPort[]) {
  const bridges = new Set(ports.map(({ bridge }) => bridge))
  const additions = routers.flatMap(({ id, uplink }) => {
    if (uplink === undefined) return []
    const gate = gateOf(id)
    const [inner, outer, tag] = [`${gate}-inner`, outerPortOf(gate), uplink.vlan ?? 0]
    const isPlugged = ports.some(port => port.name === outer && port.bridge === uplink.bridge && port.tag === tag)
    const creation = [['add-br', gate], ['set', 'Bridge', gate, 'fail-mode=secure'], ...patch(gate, inner, outer)]
    return [
      ...(bridges.has(gate) ? [] : creation),
      ...(isPlugged || !bridges.has(uplink.bridge) ? [] : patch(uplink.bridge, outer, inner, `tag=${tag}`)),
    ]
  })
  const wanted = gatesOf(routers)
  const removals = [...bridges]
    .filter(bridge => isGate(bridge) && !wanted.includes(bridge))
    .flatMap(gate => [
      ['--if-exists', 'del-port', outerPortOf(gate)],
      ['del-br', gate],
    ])
  return { additions, removals }
}
