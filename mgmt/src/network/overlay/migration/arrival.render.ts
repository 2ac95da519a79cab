/**
 * OpenFlow rules that drop the packets for an arriving guest until it has sent its first frame on this host. Until then it
 * runs on its source host: the copies would wait in its interface and reach it a second time, and connection tracking would
 * see one direction of each connection. The switch lifts the block itself, so no daemon adds to the pause (ADR 152).
 */

/** The first two are tables of OVN 25.03 (controller/lflow.h), which does not use the others. */
const TABLE = { ingress: 8, beforeEgress: 44, arrived: 240, deliver: 241 }
/** Bits of OVN's flags that it does not use. */
const BIT = { noticed: 26, arrived: 27 }
const PRIORITY = 'priority=65535'

const flag = (bit: number, value: 0 | 1) => `reg10=${value << bit}/${1 << bit}`
const setFlag = (bit: number) => `load:1->NXM_NX_REG10[${bit}]`

/** An action for frames that the service sends in the name of a guest, so that they do not count as its first. */
export const NOT_FROM_GUEST = setFlag(BIT.noticed)

/** The tunnel keys of a port and its switch. */
export interface PortKeys {
  readonly datapath: number
  readonly port: number
}

/** Above OVN's cookies, which have 32 bits, and above both keys. */
const MARK = 2 ** 48
const cookieOf = ({ datapath, port }: PortKeys) => `cookie=${MARK + datapath * 2 ** 16 + port}`

/** Matches the rules of one port, or of all. */
export const arrivalMatch = (keys?: PortKeys): string => (keys ? `${cookieOf(keys)}/-1` : `cookie=${MARK}/${MARK}`)

export function arrivalFlows(keys: PortKeys): string[] {
  const from = `${cookieOf(keys)},${PRIORITY},metadata=${keys.datapath},reg14=${keys.port},tun_id=0`
  const to = `${cookieOf(keys)},${PRIORITY},metadata=${keys.datapath},reg15=${keys.port}`
  const notice = `learn(table=${TABLE.arrived},${to},${setFlag(BIT.arrived)}),${setFlag(BIT.noticed)}`
  const check = `clone(resubmit(,${TABLE.arrived}),resubmit(,${TABLE.deliver}))`
  return [
    `table=${TABLE.ingress},${from},${flag(BIT.noticed, 0)},actions=${notice},resubmit(,${TABLE.ingress})`,
    `table=${TABLE.deliver},${to},${flag(BIT.arrived, 1)},actions=resubmit(,${TABLE.beforeEgress})`,
    `table=${TABLE.beforeEgress},${to},${flag(BIT.arrived, 0)},actions=${check}`,
  ]
}
