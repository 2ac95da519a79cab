import { execFileSync } from 'node:child_process'
import type { Container } from './container.ts'

const ip = (line: string) => void execFileSync('ip', line.split(' '))

/** Untagged on the storage switch, where the test stands in for a storage system. */
export const ARRAY_ADDRESS = '10.20.0.200'

/** A switch with jumbo frames that passes every VLAN. Hosts that boot afterwards have eth1 and eth2 on it. */
export function addStorageSwitch(): void {
  ip('link add san address 52:55:0a:14:00:c8 type bridge mcast_snooping 0')
  ip('link set san addrgenmode none mtu 9000 up')
  ip(`address add ${ARRAY_ADDRESS}/24 dev san`)
}

const CABLES = { eth0: 'lan', eth1: 'san1', eth2: 'san2' }

/** Changes the switch ports that interfaces of a host are plugged into, until its next boot. */
export function setSwitchPorts(
  host: Container,
  interfaces: readonly (keyof typeof CABLES)[],
  setting: 'up' | 'down' | `mtu ${number}`,
): void {
  for (const name of interfaces) ip(`link set ${CABLES[name]}-${host.address.split('.')[3]} ${setting}`)
}
