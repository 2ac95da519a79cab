import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StreamPort } from '../cluster/cluster.port.ts'
import { ApiError, notFound } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { createTaskRunner } from '../core/tasks/task-runner.ts'
import type { Virtualisation } from '../host/overview/host.schema.ts'
import { VmCreate } from '../model/vms/vm.schema.ts'
import type { NetworkPort } from '../network/network.port.ts'
import { createHttpDownloads } from '../storage/download/download.client.http.ts'
import type { DownloadClient } from '../storage/download/download.client.ts'
import { copySimDisk, growSimDisk, mergeSimDisk } from '../storage/driver/layer.sim.ts'
import { createSimPool } from '../storage/driver/pool.driver.sim.ts'
import { simLink } from '../storage/migration/link.driver.sim.ts'
import type { LinkDriver } from '../storage/migration/link.driver.ts'
import type { OpenPool, PoolDriver } from '../storage/storage.driver.ts'
import type { StoragePort } from '../storage/storage.port.ts'
import { createStorageService } from '../storage/storage.service.ts'
import { createSimVmDriver } from '../vms/sim/vm.driver.sim.ts'
import type { VmPorts } from '../vms/vm.context.ts'
import type { VmDriver } from '../vms/vm.driver.ts'
import type { VmServiceOptions } from '../vms/vm.options.ts'
import { createVmService, type VmService } from '../vms/vm.service.ts'
import { disableBin } from './bin.ts'
import { type TestCore, testCore } from './core.ts'

export const BY = { name: 'admin' }
export const NETWORK_ID = '01890000-0000-7000-8000-0000000000aa'
export const UNTAGGED_ID = '01890000-0000-7000-8000-0000000000ab'

/** A request in the format of the API, with its defaults. */
export const wanted = (change: Record<string, unknown> = {}) =>
  VmCreate.parse({ name: 'web-1', disks: [{ sizeGiB: 1 }], nics: [{ networkId: NETWORK_ID }], ...change })

const networks: NetworkPort = {
  async attachment(id) {
    if (id === UNTAGGED_ID) return { name: 'uplink', bridge: 'br-uplink', vlan: 0 }
    if (id !== NETWORK_ID) throw notFound('network', id)
    return { name: 'nat', bridge: 'br-test', vlan: null }
  },
  isAvailable: async id => id === NETWORK_ID || id === UNTAGGED_ID,
  checkAddresses: () => {},
  isFiltered: () => false,
  isRouted: () => false,
  onMembersChange: () => {},
  awaitConnected: async () => {},
  addressBook: async () => ({ whyUnusable: () => undefined, whyTaken: () => undefined }),
  routingOf: async () => undefined,
  addressesOf: () => ['10.77.0.10'],
}

const connections: VmPorts['connections'] = { connectionsOf: async () => [], adopt: async () => {} }

const placement: VmPorts['placement'] = {
  otherHost: async () => {
    throw new ApiError('illegal_state', 'There is no other host.')
  },
  otherHosts: async () => ({ bound: null, hosts: [], bestId: null, copied: [], pools: [] }),
  hostToStartOn: async () => undefined,
  hostStatuses: async () => [],
  whyNotAdmitted: async () => undefined,
  whyReserved: async () => undefined,
  whyOnlyOnItsHost: async () => undefined,
  localResources: async () => [],
  localImageName: async () => undefined,
  awaitingFailover: async () => [],
  whoReaches: async () => undefined,
  commonCpuLevel: () => undefined,
}

const HOST_CPU: Pick<VmPorts['hosts'], 'cpuNodes' | 'guestCpu'> = {
  cpuNodes: () => ['0-3', '4-7'],
  guestCpu: async () => ({
    vendor: 'Intel',
    model: 'Icelake-Server',
    features: ['aes', 'avx512f', 'pcid'],
    missing: [],
  }),
}

/** High availability is switched off. */
const protection: VmPorts['protection'] = {
  activeGeneration: () => undefined,
  protectionOf: () => undefined,
  statusOf: () => undefined,
  isPaused: () => false,
  whyNotHere: async () => undefined,
}

const protections: VmPorts['protections'] = { of: () => [] }

/** A host of 128 GiB without a limit. */
const memory: VmPorts['memory'] = { emptyAccount: () => ({ memoryMiB: 128 * 1024, givenMemoryMiB: 0 }) }

const noStreams: StreamPort = {
  openStream: async () => {
    throw new ApiError('unavailable', 'There is no other host.')
  },
  serveStreams: () => {},
}

export interface TestVmsOptions {
  /** Wraps the hypervisor or the storage of the service, to make steps fail. */
  wrapDriver?: (driver: VmDriver) => VmDriver
  wrapStorage?: (storage: StoragePort) => StoragePort
  /** The same for the pool of the storage. */
  wrapPool?: (pool: PoolDriver) => PoolDriver
  /** Creates the pool; a simulated one by default. */
  makePool?: (root: string) => PoolDriver
  /** For additional pools. */
  openPool?: OpenPool
  shutdownMs?: number
  agentMs?: number
  downloads?: DownloadClient
  /** The store of services after the first one, when that of `core` ends with the first. */
  laterStore?: Core['store']
  /** For a host beside another one, or one that manages more than itself. */
  core?: TestCore
  virtualisation?: Virtualisation
  /** Selects other hosts; by default there are none. */
  otherHost?: VmPorts['placement']['otherHost']
  placement?: Partial<VmPorts['placement']>
  protection?: VmPorts['protection']
  failoverTimes?: VmServiceOptions['failoverTimes']
  repositories?: VmServiceOptions['repositories']
  link?: LinkDriver
  /** Connections to other hosts. */
  streams?: StreamPort
  /** Those of services after the first one, when the first is killed. */
  laterStreams?: StreamPort
  /** Deletions are final. */
  withoutBin?: boolean
  /** The caller starts the storage and the service. */
  isStopped?: boolean
  prepare?: (parts: { core: TestCore; driver: ReturnType<typeof createSimVmDriver>; ports: VmPorts }) => Promise<void>
}

/**
 * The real VM service with the real store, tasks and storage, on a simulated hypervisor and pool. `again` starts
 * another service on the same store, files and hypervisor, as after a kill.
 */
export async function testVms(options: TestVmsOptions = {}) {
  const { wrapDriver = driver => driver, wrapStorage = storage => storage, makePool } = options
  const core = options.core ?? testCore()
  const root = await mkdtemp(join(tmpdir(), 'lqx-vms-'))
  const pool = makePool?.(root) ?? createSimPool({ root })
  const files = { mergeFiles: mergeSimDisk, growFile: growSimDisk, copyFile: copySimDisk }
  const driver = createSimVmDriver({ delayMs: 5, ...files })
  let usage: VmService | undefined
  const connected = () => {
    if (usage === undefined) throw new Error('used before it was connected')
    return usage
  }
  const { downloads = createHttpDownloads(), laterStore = core.store, link = simLink } = options
  const openStorage = (tasks = core.tasks, store = laterStore, present = pool, streams = options.laterStreams) =>
    createStorageService(
      { ...core, store, tasks },
      { openPool: options.openPool ?? (() => present), poolTypes: {}, downloads, link },
      {
        get usage() {
          return connected()
        },
        get imports() {
          return connected()
        },
        peers: streams ?? options.streams ?? noStreams,
      },
    )
  const storage = openStorage(core.tasks, core.store, options.wrapPool?.(pool), options.streams)
  const platform: { virtualisation: Virtualisation; whyNoVms?: string } = {
    virtualisation: options.virtualisation ?? 'hardware',
  }
  const hosts: VmPorts['hosts'] = {
    hostName: () => 'alpha',
    hostIds: () => [core.hostId],
    virtualisation: () => platform.virtualisation,
    ...HOST_CPU,
  }
  const maintenance: VmPorts['maintenance'] = { stateOf: () => 'off', whyNoVms: () => platform.whyNoVms }
  const build = (wrapped: boolean, tasks = core.tasks, present = storage) => {
    const { otherHost = placement.otherHost } = options
    const ports = {
      storage: wrapped ? wrapStorage(present) : present,
      networks,
      connections,
      hosts,
      maintenance,
      memory,
      protection: options.protection ?? protection,
      protections,
      placement: { ...placement, otherHost, ...options.placement },
      peers: (wrapped ? undefined : options.laterStreams) ?? options.streams ?? noStreams,
    }
    const { shutdownMs = 2_000, agentMs = 2_000 } = options
    // Closing the service closes its driver; the hypervisor itself continues.
    const shared = { ...driver, close: async () => {} }
    const store = wrapped ? core.store : laterStore
    return createVmService({ ...core, store, tasks }, wrapped ? wrapDriver(shared) : shared, ports, {
      shutdownMs,
      agentMs,
      failoverTimes: options.failoverTimes,
      repositories: options.repositories,
    })
  }
  const service = build(true)
  usage = service
  if (!options.isStopped) await storage.start()
  if (options.withoutBin) await disableBin(storage)
  await options.prepare?.({
    core,
    driver,
    ports: {
      storage,
      networks,
      connections,
      hosts,
      maintenance,
      memory,
      placement,
      protection,
      protections,
      peers: noStreams,
    },
  })
  if (!options.isStopped) await service.start()
  const services = [service]
  const storages = [storage]
  const databases: { close(): unknown }[] = []

  return {
    core,
    driver,
    pool,
    root,
    service,
    storage,
    /** Platform of the host; it may change with a restart. */
    platform,
    async again({ withStorage = false } = {}) {
      // Locks are in the task engine: those of the killed service ended with it.
      const hostDb = openHostDatabase(':memory:')
      const tasks = createTaskRunner(hostDb, core.events, core.log)
      const nextStorage = withStorage ? openStorage(tasks) : storage
      const next = build(false, tasks, nextStorage)
      databases.push(hostDb)
      usage = next
      if (withStorage) {
        storages.push(nextStorage)
        await nextStorage.start()
      }
      services.push(next)
      await next.start()
      return next
    },
    /** The storage of the newest service. */
    lastStorage: () => storages.at(-1) ?? storage,
    /** Creates a VM and waits for it. */
    async make(change: Record<string, unknown> = {}) {
      const { task, vmId } = await service.create(wanted(change), BY)
      const ended = await core.tasks.wait(task.id)
      if (ended.status !== 'succeeded') throw new Error(`${ended.title}: ${ended.error?.message}`)
      return vmId
    },
    /** The finished task that `starting` returns. */
    async ended(starting: Promise<{ id: string }>) {
      return await core.tasks.wait((await starting).id)
    },
    async [Symbol.asyncDispose]() {
      for (const each of services) await each.close()
      for (const each of storages) await each.close()
      await core.close()
      for (const database of databases) database.close()
      await driver.close()
      // Background work, such as the clean-up after a failover, may still create a directory.
      await rm(root, { recursive: true, force: true, maxRetries: 5 })
    },
  }
}

/** The ports of the service of `t`. */
export const simPorts = (t: { core: { hostId: string }; storage: StoragePort }): VmPorts => ({
  maintenance: { stateOf: () => 'off', whyNoVms: () => undefined },
  memory,
  placement,
  protection,
  protections,
  peers: noStreams,
  storage: t.storage,
  networks,
  connections,
  hosts: { hostName: () => 'alpha', hostIds: () => [t.core.hostId], virtualisation: () => 'hardware', ...HOST_CPU },
})
