import type { Core } from '../../core/api/ports.ts'
import { isAddress } from '../../core/lib/ip.ts'
import type { NetworkDriver } from '../network.driver.ts'
import type { Infrastructure } from './shield.render.ts'
import { infrastructureRecords } from './shield.store.ts'

/** Blocks guests from the cluster's hosts and storage servers, and unencrypted packets from the tunnels. */
export function createShield(core: Core, driver: NetworkDriver) {
  const records = infrastructureRecords(core)
  /** The last known addresses of servers: they stay protected while DNS fails. */
  const resolved = new Map<string, readonly string[]>()
  const resolving = new Set<string>()
  /** Undefined while the rules are not in place. */
  let applied: string | undefined
  let wanted: Infrastructure = { members: [], storage: [] }
  let isCheckDue = false

  const addressesOf = (hosts: readonly string[]) =>
    [...new Set(hosts.flatMap(host => resolved.get(host) ?? host).filter(isAddress))].sort()

  /** In the background, because DNS may take long or be unreachable, above all during the boot. */
  const resolve = async (name: string) => {
    resolving.add(name)
    const addresses = await driver.resolve(name).catch(() => undefined)
    resolving.delete(name)
    if (addresses === undefined) return
    resolved.set(name, addresses)
    worker.wake()
  }

  const write = async () => {
    const isCheck = isCheckDue
    isCheckDue = false
    const [members, storage] = [await records.members(), await records.storage()]
    for (const name of storage.filter(host => !isAddress(host) && !host.includes(':')))
      if (!resolving.has(name) && (isCheck || !resolved.has(name))) void resolve(name)
    wanted = { members: addressesOf(members), storage: addressesOf(storage) }
    if (!isCheck && JSON.stringify(wanted) === applied) return
    try {
      await driver.shield(wanted)
      applied = JSON.stringify(wanted)
    } catch (error) {
      applied = undefined
      throw error
    }
  }

  // Networks report missing rules in their status.
  const worker = core.workers.add('packet-filter', { title: 'Updating the packet filter', alert: false, run: write })

  return {
    /** `isCheck` also restores rules that something else has removed, and resolves names again. */
    update(isCheck = false): Promise<void> {
      isCheckDue ||= isCheck
      return worker.run()
    },
    infrastructure: () => wanted,
    isInPlace: () => applied !== undefined,
    async follow(): Promise<void> {
      const title = 'Watching the packet filter for changes'
      // Without it, each check reads the rules.
      if (driver.monitorFilter)
        core.workers.addStream('filter-monitor', { title, alert: false, run: driver.monitorFilter })
      await records.follow(() => worker.wake(), { signal: core.workers.signal, log: core.log })
    },
  }
}
