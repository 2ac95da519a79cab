import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { Change } from '../changes/change.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { FirewallDriver } from './firewall.driver.ts'
import { firewallFile, firewallTitle, OPEN, whyLockedOut } from './firewall.rules.ts'
import { type Firewall, FirewallConfig } from './firewall.schema.ts'

export interface FirewallService extends Service {
  /** The permanent config, with its revision. Throws `not_found`. */
  get(hostId: string): Promise<{ settings: Firewall; revision: string }>
  /** Applies a config until it is confirmed. Throws `not_found`, `illegal_state` while another change is pending. */
  change(hostId: string, config: FirewallConfig, withinSeconds: number, requestor: Requestor): Promise<Change>
  /** Permanently allows access from every network, for the console menu. Throws `not_found`, `illegal_state`. */
  open(hostId: string): Promise<void>
}

/** The management firewall of the hosts. */
export function createFirewallService(
  core: Core,
  driver: FirewallDriver,
  hosts: HostPort,
  changes: ChangePort,
): FirewallService {
  return {
    /** After a boot the kernel has no rules. */
    start: () => driver.revert(core.hostId),
    async close() {},

    async get(hostId) {
      requireHost(hosts, hostId)
      const settings = await driver.read(hostId)
      return { settings, revision: Buffer.from(firewallFile(settings.config)).toString('base64url') }
    },

    async change(hostId, config, confirmWithinSeconds, requestor) {
      requireHost(hosts, hostId)
      changes.requireNone(hostId)
      const title = firewallTitle(config, hosts.hostName(hostId))
      const change = { hostId, kind: 'firewall' as const, title, confirmWithinSeconds, addresses: [] }
      return await changes.propose({ ...change, wanted: config }, requestor)
    },

    async open(hostId) {
      requireHost(hosts, hostId)
      changes.requireNone(hostId)
      await driver.makePermanent(hostId, OPEN)
      core.events.resource('hosts', hostId, 'updated')
    },
  }
}

/** Applies, saves and reverts changes of the management firewall. */
export function firewallExecutor(driver: FirewallDriver): ChangeExecutor {
  return {
    apply: ({ hostId, wanted, confirmWithinSeconds }) =>
      driver.apply(hostId, FirewallConfig.parse(wanted), confirmWithinSeconds),
    makePermanent: ({ hostId, wanted }) => driver.makePermanent(hostId, FirewallConfig.parse(wanted)),
    revert: ({ hostId }) => driver.revert(hostId),
    whyLockedOut: ({ wanted }, address) => whyLockedOut(FirewallConfig.parse(wanted), address),
  }
}
