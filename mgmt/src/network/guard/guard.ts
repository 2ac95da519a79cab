import type { Core } from '../../core/api/ports.ts'
import { isAddress } from '../../core/lib/ipv4.ts'
import type { NetworkDriver } from '../network.driver.ts'
import type { Infrastructure } from './guard.render.ts'
import { infrastructureRecords } from './guard.store.ts'

/** Blocks guests from the cluster's hosts and storage servers, and unencrypted packets from the tunnels. */
export function createGuard(core: Core, driver: NetworkDriver, signal: AbortSignal) {
  const records = infrastructureRecords(core)
  /** The last known addresses of servers: they stay protected while DNS fails. */
  const resolved = new Map<string, readonly string[]>()
  const resolving = new Set<string>()
  /** Undefined while the rules are not in place. */
  let applied: string | undefined
  let wanted: Infrastructure = { members: [], storage: [] }
  let last: Promise<void> = Promise.resolve()

  const addressesOf = (hosts: readonly string[]) =>
    [...new Set(hosts.flatMap(host => resolved.get(host) ?? host).filter(isAddress))].sort()

  /** In the background, because DNS may take long or be unreachable, above all during the boot. */
  const resolve = async (name: string) => {
    resolving.add(name)
    const addresses = await driver.resolve(name).catch(() => undefined)
    resolving.delete(name)
    if (addresses === undefined) return
    resolved.set(name, addresses)
    updateSoon()
  }

  const write = async (isCheck: boolean) => {
    if (signal.aborted) return
    const [members, storage] = [await records.members(), await records.storage()]
    for (const name of storage.filter(host => !isAddress(host) && !host.includes(':')))
      if (!resolving.has(name) && (isCheck || !resolved.has(name))) void resolve(name)
    wanted = { members: addressesOf(members), storage: addressesOf(storage) }
    if (!isCheck && JSON.stringify(wanted) === applied) return
    try {
      await driver.guard(wanted)
      applied = JSON.stringify(wanted)
    } catch (error) {
      applied = undefined
      throw error
    }
  }

  /** `isCheck` also restores rules that something else has removed, and resolves names again. */
  const update = (isCheck = false): Promise<void> => {
    const done = last.then(() => write(isCheck))
    last = done.catch(() => {})
    return done
  }
  const updateSoon = () =>
    void update().catch(error => core.log.error({ err: error }, 'the packet filter cannot be updated'))

  return {
    update,
    infrastructure: () => wanted,
    isInPlace: () => applied !== undefined,
    async follow() {
      await records.follow(updateSoon, { signal, log: core.log })
    },
    close: () => last,
  }
}
