import type { Row } from '../ovsdb.plan.ts'
import type { Standby } from './virtual.rules.ts'

/** OVN binds such a port to the parent that sends a gratuitous ARP, or an ARP reply, for its address. It carries no traffic. */
export const standbyPort = ({ port, address, number, adapterIds }: Standby): Row => ({
  table: 'Logical_Switch_Port',
  key: `port ${port}`,
  columns: {
    name: port,
    type: 'virtual',
    options: {
      map: { 'requested-tnl-key': String(number), 'virtual-ip': address, 'virtual-parents': adapterIds.join() },
    },
  },
})

/** The EtherType, and the header of a request for an IPv4 address on Ethernet (RFC 826). */
const ARP_REQUEST = '0806' + '0001080006040001'

/** The frame with which the gateway asks for the address. */
export function arpRequestFor({ address, gateway }: Standby): Buffer {
  const hex = (text: string) => Buffer.from(text.replaceAll(':', ''), 'hex')
  const ip = (text: string) => Buffer.from(text.split('.').map(Number))
  const [broadcast, sender, unknown] = [Buffer.alloc(6, 0xff), hex(gateway.mac), Buffer.alloc(6)]
  return Buffer.concat([broadcast, sender, hex(ARP_REQUEST), sender, ip(gateway.address), unknown, ip(address)])
}
