import { addressOf } from '../../../core/lib/ip.ts'
import { type BridgePlan, type GuestPort, isForeignTo } from './ports.plan.ts'
import { REASON } from './ports.render.ts'

/** Explains what the switch has refused. Pure. */

export interface Refusal {
  readonly port: number
  /** One of `REASON`. */
  readonly reason: number
  readonly address: string
}

export interface BlockedAddress {
  readonly vmId: string
  readonly adapterId: string
  readonly address: string
  readonly reason: string
}

/** The flows that `ports.render.ts` has the switch learn, as it lists them. */
export function parseRefusals(flows: readonly string[]): Refusal[] {
  return flows.flatMap(flow => {
    const field = (name: string) => new RegExp(`\\b${name}=(\\w+)`).exec(flow)?.[1]
    const [port, reason] = [Number(field('in_port')), Number(field('reg2'))]
    if (!(port > 0 && reason > 0)) return []
    const value = [4, 5, 6, 7].reduce((sum, number) => (sum << 32n) + BigInt(field(`reg${number}`) ?? 0), 0n)
    const version = reason === REASON.ipv4 ? 4 : reason === REASON.ipv6 ? 6 : undefined
    const digits = value.toString(16).padStart(12, '0')
    return { port, reason, address: version ? addressOf(value, version) : digits.replace(/(..)(?=.)/g, '$1:') }
  })
}

const EXCEPTION = 'an administrator can enable "Allow MAC spoofing" for the network adapter.'

/** Undefined when it is no longer refused. */
function explain({ reason, address }: Refusal, port: GuestPort, { known }: BridgePlan): string | undefined {
  if (reason === REASON.unreadable) return 'It has sent frames whose addresses cannot be checked.'
  if (reason === REASON.advertisement)
    return port.mayAdvertise ? undefined : `It has sent IPv6 router advertisements. If it is a router, ${EXCEPTION}`
  if (known.some(each => each.address === address && isForeignTo(port, each)))
    return 'It belongs to another project. Give the guest another address.'
  if (reason !== REASON.unbound || !port.isBound) return undefined
  return port.isBoundByOvn
    ? 'In an overlay network or a security group, a guest can only use the MAC address of its network adapter. Use a layer-2 overlay.'
    : `It is not the MAC address of the network adapter. For nested VMs, a bridge or keepalived, ${EXCEPTION}`
}

export const blockedAddresses = (plan: BridgePlan, refusals: readonly Refusal[]): BlockedAddress[] =>
  refusals.flatMap(refusal => {
    const port = plan.ports.find(({ number }) => number === refusal.port)
    const reason = port && explain(refusal, port, plan)
    if (port?.adapterId === undefined || reason === undefined) return []
    return { vmId: port.vmId, adapterId: port.adapterId, address: refusal.address, reason }
  })
