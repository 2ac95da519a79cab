import { BlockList } from 'node:net'

/** Random rules of security groups, and a plain evaluator that shares no code with the product. */

export interface TestRule {
  direction: 'inbound' | 'outbound'
  protocol: 'any' | 'tcp' | 'udp' | 'icmp'
  ports: string | null
  peer: { type: 'any' | 'self' } | { type: 'group'; securityGroupId: string } | { type: 'addresses'; cidrs: string[] }
}

export const PROBED_PORTS = [22, 80, 5432]
const PORTS = [null, '22', '80,5432', '1-79', '23-5432', '81-5431', '5432-65535']

/** The same sequence for the same seed (Park and Miller). */
export function chooser(seed: number) {
  let state = seed
  return <T>(choices: readonly T[]): T => {
    state = (state * 48_271) % 2_147_483_647
    return choices[Math.floor((state / 2_147_483_647) * choices.length)] as T
  }
}

export function randomRules(choose: ReturnType<typeof chooser>, groupIds: string[], cidrs: string[]): TestRule[] {
  return Array.from({ length: choose([6, 8, 10]) }, (_, index) => {
    const protocol = choose(['any', 'tcp', 'tcp', 'tcp', 'udp', 'icmp'] as const)
    const peer = choose<TestRule['peer']>([
      { type: choose(['any', 'self']) },
      { type: 'group', securityGroupId: choose(groupIds) },
      { type: 'addresses', cidrs: [choose(cidrs), choose(cidrs)] },
    ])
    const ports = protocol === 'tcp' || protocol === 'udp' ? choose(PORTS) : null
    return { direction: index % 2 === 0 ? 'inbound' : 'outbound', protocol, ports, peer }
  })
}

/** Whether the rules of a group with one member allow a ping or a TCP connection with a member of another group. */
export function allows(
  rules: readonly TestRule[],
  direction: TestRule['direction'],
  other: { address: string; groupId: string },
  service: number | 'icmp',
): boolean {
  const familyOf = (address: string) => (address.includes(':') ? 'ipv6' : 'ipv4')
  const contains = (cidr: string) => {
    const [first = '', length] = cidr.split('/')
    const list = new BlockList()
    list.addSubnet(first, Number(length), familyOf(first))
    return familyOf(first) === familyOf(other.address) && list.check(other.address, familyOf(first))
  }
  const hasPort = (range: string) =>
    Number(range.split('-')[0]) <= +service && +service <= Number(range.split('-').at(-1))
  return rules.some(({ peer, ...rule }) => {
    if (rule.direction !== direction) return false
    if (rule.protocol !== 'any' && rule.protocol !== (service === 'icmp' ? 'icmp' : 'tcp')) return false
    if (rule.ports !== null && !rule.ports.split(',').some(hasPort)) return false
    if (peer.type === 'addresses') return peer.cidrs.some(contains)
    return peer.type === 'group' ? peer.securityGroupId === other.groupId : peer.type === 'any'
  })
}
