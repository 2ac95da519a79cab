import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { systemSetting } from '../../core/api/system-setting.ts'
import type { ConfirmedFeature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxFirewall } from './firewall.driver.linux.ts'
import { createSimFirewall } from './firewall.driver.sim.ts'
import { firewallRoutes } from './firewall.routes.ts'
import { FirewallConfig } from './firewall.schema.ts'
import { createFirewallService, type FirewallService, firewallExecutor } from './firewall.service.ts'

const CONFIRM_MINUTES = 5

export function firewallFeature(context: FeatureContext, { hosts, changes }: Ports): ConfirmedFeature<FirewallService> {
  const { core, sim } = context
  const { stateDir, uplinkBridge } = context.config
  const ownSubnets = () => (networkInterfaces()[uplinkBridge] ?? []).flatMap(({ cidr }) => cidr ?? [])
  const driver = sim
    ? createSimFirewall({ directory: join(stateDir, 'firewall') })
    : createLinuxFirewall({ stateDir, ownSubnets })
  const service = createFirewallService(core, driver, hosts, changes)
  return {
    service,
    routes: [firewallRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'firewall',
        title: 'Management firewall',
        scope: 'host',
        schema: FirewallConfig,
        caution: `It is reverted unless you confirm it within ${CONFIRM_MINUTES} minutes.`,
        async read() {
          const { config } = (await service.get(core.hostId)).settings
          return config.sources.length === 0 ? undefined : config
        },
        write: (saved, { by }) => service.change(core.hostId, saved, CONFIRM_MINUTES * 60, by),
      }),
    ],
    executor: firewallExecutor(driver),
    background: { firewall: service },
  }
}
