/** IP protocols in rules and traces, shared by the service and the UI. Pure. */

const NUMBERS = { icmp: 1, igmp: 2, tcp: 6, udp: 17, gre: 47, esp: 50, ah: 51, ospf: 89, vrrp: 112, sctp: 132 }
const MAX_NUMBER = 255

export const PROTOCOL_HINT = 'tcp, udp, icmp, igmp, gre, esp, ah, ospf, vrrp, sctp, or a number from 1 to 255'

/** The stored form, which is `any`, a name, or else a number. Undefined when the text is no protocol. */
export function normalProtocol(text: string): string | undefined {
  const written = text.trim().toLowerCase()
  if (['any', 'all', '*'].includes(written)) return 'any'
  const named = Object.entries(NUMBERS).find(([name, number]) => written === name || written === String(number))
  return named?.[0] ?? (/^[1-9]\d*$/.test(written) && Number(written) <= MAX_NUMBER ? written : undefined)
}

export const protocolNumber = (protocol: string): number =>
  Object.entries(NUMBERS).find(([name]) => name === protocol)?.[1] ?? Number(protocol)

export const hasPorts = (protocol: string): protocol is 'tcp' | 'udp' => protocol === 'tcp' || protocol === 'udp'

/** The protocols that OVN has names for. */
export const isBasicProtocol = (protocol: string): boolean => ['any', 'tcp', 'udp', 'icmp'].includes(protocol)
