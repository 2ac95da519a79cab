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

const CHECK_MS = 15_000

export type Initiator = ReturnType<typeof createInitiator>

/** Keeps one host connected to all configured subsystems, and to no others. */
export function createInitiator(
  core: Pick<Core, 'store' | 'roles' | 'workers' | 'log'>,
  driver: NvmeDriver,
  host: { id: string; whyInUse(disks: readonly string[]): Promise<string | undefined> },
) {
  const { store, roles, log } = core
  const subsystems = readKind(store, nvmeSubsystemKind)
  const workers = core.workers.group()
  const { signal } = workers
  // A discovery takes a turn too: its temporary controller would be removed as surplus.
  const inTurn = inTurns()
  const failures = new Map<string, string>()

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
      const { wake } = workers.add('nvme-connections', {
        title: 'Connecting to NVMe/TCP subsystems',
        // The last subsystem may have been removed while the service was stopped.
        atOnce: true,
        async run({ again }) {
          if (await inTurn(reconcile)) again(CHECK_MS)
        },
      })
      signal.addEventListener('abort', roles.onChange(wake))
      await subsystems.follow(wake, { signal, log })
    },
    close: workers.close,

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
