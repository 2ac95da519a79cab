import { numberOf, versionOf } from '../../../core/lib/ip.ts'
import { INTEGRATION_BRIDGE } from '../../overlay/overlay.rules.ts'
import type { Owned } from './owners.rules.ts'
import { type BridgePlan, type GuestPort, isForeignTo } from './ports.plan.ts'

/**
 * OpenFlow rules that check each frame of a guest before its bridge or OVN sees it (ADR 218). All values are numbers, or
 * addresses that were validated.
 *
 *     reg0  the segment: a number for its switch, and the VLAN      reg2    why the frame is refused
 *     reg1  a number for the project                                xxreg1  the address that is refused
 */

/** OVN uses none of them. A frame passes the checks in this order, and the last refusal is the one that is reported. */
export const TABLE = { ip: 230, advertisement: 231, ownMac: 232, mac: 233, verdict: 234, report: 235 }
export const REASON = { ipv4: 1, ipv6: 2, mac: 3, unbound: 4, advertisement: 5, unreadable: 6 }
/** A bit of OVN's flags that neither it nor `arrival.render.ts` uses. */
const CHECKED = 28
/** Above OVN's cookies and those of arriving guests. */
export const COOKIE = 2 ** 49
const REPORT_COOKIE = 2 ** 50
/** The switch itself keeps the refused addresses of a port: this many, for this long after their last frame. */
const REPORT = { limit: 8, seconds: 300 }

/** On an uplink, after priority tags have been removed (`shield.render.ts`); otherwise before OVN. */
const entryPriority = (bridge: string) => (bridge === INTEGRATION_BRIDGE ? 65_000 : 90)

/** Types of ICMPv6. */
const [ROUTER_ADVERTISEMENT, NEIGHBOUR_ADVERTISEMENT, REDIRECT] = [134, 136, 137]

/** Open vSwitch has not found the address in these frames, but their receiver may. */
const UNREADABLE = [
  'dl_type=0x8100',
  'dl_type=0x88a8',
  'arp,arp_op=0',
  `icmp6,icmp_type=${NEIGHBOUR_ADVERTISEMENT},nd_target=::`,
]

const load = (value: number, field: string) => `load:${value}->NXM_NX_${field}`
const refuse = (reason: number) => `${load(reason, 'REG2[]')},set_field:0->xxreg1`
const refuseMac = (reason: number) => `${refuse(reason)},move:NXM_OF_ETH_SRC[]->NXM_NX_XXREG1[0..47]`
const flow = (table: number, priority: number, match: string, actions: string) =>
  `table=${table},priority=${priority},${match},actions=${actions}`
/** In a check, this only ends the search of its table. */
const NOTHING = 'drop'

/** Numbers values from 1, in the order of their first use. */
function numbering() {
  const numbers = new Map<string, number>()
  return (value: string) => numbers.get(value) ?? numbers.set(value, numbers.size + 1).size
}

function usesOf({ address, isMac }: Owned): { table: number; matches: string[]; refusal: string } {
  if (isMac) return { table: TABLE.mac, matches: [`dl_src=${address}`], refusal: refuseMac(REASON.mac) }
  const isIpv4 = versionOf(address) === 4
  return {
    table: TABLE.ip,
    matches: isIpv4
      ? [`ip,nw_src=${address}`, `arp,arp_spa=${address}`]
      : [`ipv6,ipv6_src=${address}`, `icmp6,icmp_type=${NEIGHBOUR_ADVERTISEMENT},nd_target=${address}`],
    refusal: `${load(isIpv4 ? REASON.ipv4 : REASON.ipv6, 'REG2[]')},set_field:0x${numberOf(address).toString(16)}->xxreg1`,
  }
}

export function renderPorts(bridge: string, { ports, owned }: BridgePlan): string[] {
  if (ports.length === 0) return []
  const [switchNumber, projectNumber] = [numbering(), numbering()]
  const projectIds = new Set(ports.map(({ projectId }) => projectId))

  const ofPort = (port: GuestPort): string[] => {
    const { number, mac, segment, projectId } = port
    const from = `in_port=${number}`
    const { ip, advertisement, ownMac, verdict, report } = TABLE
    const entry = [
      load(1, `REG10[${CHECKED}]`),
      load(switchNumber(segment.switch) * 2 ** 16 + (segment.vlan ?? 0), 'REG0[]'),
      ...(segment.vlan === null ? ['move:NXM_OF_VLAN_TCI[0..11]->NXM_NX_REG0[0..11]'] : []),
      load(projectNumber(projectId), 'REG1[]'),
      ...[ip, advertisement, ownMac, TABLE.mac, verdict].map(table => `resubmit(,${table})`),
    ]
    const kept = `table=${report},hard_timeout=${REPORT.seconds},limit=${REPORT.limit},cookie=${REPORT_COOKIE + number}`
    const unreadable = owned.some(each => !each.isMac && isForeignTo(port, each)) ? UNREADABLE : []
    return [
      flow(0, entryPriority(bridge), `${from},reg10=0/${2 ** CHECKED}`, entry.join()),
      ...unreadable.map(match => flow(ip, 5, `${from},${match}`, refuseMac(REASON.unreadable))),
      ...(port.mayAdvertise ? [] : [ROUTER_ADVERTISEMENT, REDIRECT]).map(type =>
        flow(advertisement, 10, `${from},icmp6,icmp_type=${type}`, refuseMac(REASON.advertisement)),
      ),
      ...(port.isBound
        ? [flow(ownMac, 20, `${from},dl_src=${mac}`, NOTHING), flow(ownMac, 10, from, refuseMac(REASON.unbound))]
        : []),
      flow(verdict, 10, from, `learn(${kept},NXM_OF_IN_PORT[],NXM_NX_REG2[],NXM_NX_XXREG1[])`),
    ]
  }

  const ofOwned = (each: Owned): string[] => {
    const { table, matches, refusal } = usesOf(each)
    const base = switchNumber(each.switch) * 2 ** 16
    const where = each.vlan === null ? `reg0=${base}/0xffff0000` : `reg0=${base + each.vlan}`
    const users = each.projectIds.filter(id => projectIds.has(id))
    return matches.flatMap(match => [
      ...users.map(id => flow(table, 20, `${where},reg1=${projectNumber(id)},${match}`, NOTHING)),
      flow(table, 10, `${where},${match}`, refusal),
    ])
  }

  const pass = `${load(0, 'REG0[]')},${load(0, 'REG1[]')},resubmit(,0)`
  return [...ports.flatMap(ofPort), ...owned.flatMap(ofOwned), flow(TABLE.verdict, 20, 'reg2=0', pass)]
}
