import { join } from 'node:path'
import { createPortUnits } from '../port-units.driver.systemd.ts'
import { dhcp6PortOf, isDhcp6Port, renderDhcp6, type ServedNetwork } from './dhcp6.render.ts'

/** Returns a function that runs a DHCPv6 server in those of the networks that have IPv6, and in no others. */
export function createDhcp6Servers(runDir: string) {
  const units = createPortUnits({
    unit: 'limiquantix-dhcp6',
    root: join(runDir, 'dhcp6'),
    configFile: 'hosts',
    isSecret: false,
    isPort: isDhcp6Port,
  })
  return async (networks: readonly ServedNetwork[]): Promise<void> => {
    const servers = networks.flatMap(network => {
      const { subnet6 } = network.config
      return subnet6 === undefined ? [] : { name: dhcp6PortOf(network.id), ...renderDhcp6(network, subnet6) }
    })
    await units.keepOnly(servers.map(({ name }) => name))
    for (const { name, environment, hosts } of servers) await units.run(name, environment, hosts)
  }
}
