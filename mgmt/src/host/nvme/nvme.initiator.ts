import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { usablePortals } from '../iscsi/iscsi.rules.ts'
import type { NvmeDriver } from './nvme.driver.ts'
import { nvmeSubsystemKind } from './nvme.kind.ts'
import { connectionOf, keyOf, missingPaths, type Path, pathsOf, surplusControllers } from './nvme.plan.ts'
import { DISCOVERY_PORT, hostNqnOf, IO_PORT } from './nvme.rules.ts'
import type { HostNvme, NvmeDiscovery } from './nvme.schema.ts'

const RETRY_MS = 15_000

export type Initiator = ReturnType<typeof createInitiator>

/** Keeps one host connected to all configured subsystems, and to no others. */
export function createInitiator(
  { store, roles, log }: Pick<Core, 'store' | 'roles' | 'log'>,
  driver: NvmeDriver,
  host: { id: string; whyInUse(disks: readonly string[]): Promise<string | undefined> },
) {
  const subsystems = readKind(store, nvmeSubsystemKind)
  const closing = new AbortController()
  const { signal } = closing
  // A discovery takes a turn too: its temporary controller would be removed as surplus.
  const inTurn = inTurns()
  const failures = new Map<string, string>()
  let retry: NodeJS.Timeout | undefined
  let isQueued = false

  const configured = async () => (roles.isWitness(host.id) ? [] : await subsystems.list())

  const connect = async (path: Path) => {
    const key = keyOf(path)
    try {
      await driver.connect(host.id, path, signal)
      failures.delete(key)
    } catch (error) {
      signal.throwIfAborted()
      if (!failures.has(key)) log.warn({ err: error, path: key }, 'an NVMe/TCP path could not be connected')
      failures.set(key, error instanceof Error ? error.message : String(error))
    }
  }

  /** Returns whether there is anything left to watch. */
  const reconcile = async () => {
    const wanted = pathsOf((await configured()).map(({ config }) => config))
    const missing = missingPaths(wanted, await driver.controllers(host.id))
    for (const key of failures.keys()) if (!missing.some(path => keyOf(path) === key)) failures.delete(key)
    await Promise.all(missing.map(connect))
    const surplus = surplusControllers(wanted, await driver.controllers(host.id))
    for (const { name, namespaces, isReplaced } of surplus)
      if (isReplaced || (await host.whyInUse(namespaces)) === undefined) await driver.disconnect(host.id, name)
    return wanted.length + surplus.length > 0
  }

  const reconcileSoon = () => {
    if (isQueued) return
    isQueued = true
    void inTurn(async () => {
      isQueued = false
      clearTimeout(retry)
      if (signal.aborted) return
      const isActive = await reconcile().catch(error => {
        if (!signal.aborted) log.error({ err: error }, 'NVMe/TCP connections could not be updated')
        return true
      })
      if (isActive) retry = setTimeout(reconcileSoon, RETRY_MS).unref()
    })
  }

  const discoverAt = async (address: string, port: number): Promise<NvmeDiscovery> => {
    const found = await inTurn(() => driver.discover(host.id, { address, port }, signal))
    const items = [...Map.groupBy(found, ({ nqn }) => nqn)].map(([nqn, entries]) => {
      const portals = entries.map(({ portal }) => portal)
      return { nqn, portals: usablePortals(portals, { address, port: IO_PORT }) }
    })
    return { items }
  }

  return {
    async start() {
      signal.addEventListener('abort', roles.onChange(reconcileSoon))
      await subsystems.follow(reconcileSoon, { signal, log })
      // The last subsystem may have been removed while the service was stopped.
      reconcileSoon()
    },
    async close() {
      closing.abort()
      await inTurn(async () => clearTimeout(retry))
    },

    async state(): Promise<HostNvme> {
      const all = await configured()
      const controllers = all.length === 0 ? [] : await driver.controllers(host.id)
      return {
        hostNqn: hostNqnOf(host.id),
        subsystems: all.map(({ id, name, config }) => ({ id, name, ...connectionOf(config, controllers, failures) })),
      }
    },

    async discover(address: string): Promise<NvmeDiscovery> {
      const found = parseEndpoint(address)
      if ('problem' in found) throw invalidField('address', `Check the address: ${found.problem}.`)
      if (found.port !== undefined) return await discoverAt(found.host, found.port)
      // Linux targets, and the products built on them, answer discoveries only on their I/O port.
      return await discoverAt(found.host, DISCOVERY_PORT).catch(() => discoverAt(found.host, IO_PORT))
    },
  }
}
