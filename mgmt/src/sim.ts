import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { memberStore } from './cluster/membership/member.store.ts'
import type { Config } from './config.ts'
import type { Core } from './core/api/ports.ts'
import type { ApiEvent } from './core/events/event.schema.ts'
import type { Kind } from './core/kinds/declarations.ts'
import { readKind } from './core/kinds/kind-reader.ts'
import { succeeds } from './core/lib/succeeds.ts'
import type { Store } from './core/store/store.ts'
import type { Ports } from './feature.ts'
import { createSimManagement } from './host/management/index.ts'
import type { ManagementDriver } from './host/management/management.driver.ts'
import type { HostDriver } from './host/overview/host.driver.ts'
import { createSimHostDriver, SIM_HOST_NAMES } from './host/overview/index.ts'
import { vmKind } from './model/vms/vm.kind.ts'
import { createSimNetworks } from './network/index.ts'
import type { NetworkDriver } from './network/network.driver.ts'
import { networkKind } from './network/network.kind.ts'
import type { DiskDriver } from './storage/disks/disk.driver.ts'
import { createSimDisks } from './storage/disks/index.ts'
import {
  copySimDisk,
  createSimGroups,
  createSimPool,
  growSimDisk,
  mergeSimDisk,
  seedSimStorage,
  simPoolTypes,
} from './storage/index.ts'
import type { OpenPool } from './storage/storage.driver.ts'
import { imageKind, uploadKind, volumeKind } from './storage/storage.kind.ts'
import type { VolumeGroupDriver } from './storage/types/lvm-thin/volume-group.driver.ts'
import type { PoolTypes } from './storage/types/pool.types.ts'
import { SANDBOX_SWITCH } from './system/systemd/sandbox.ts'
import { createSimUpdateDriver } from './updates/host/index.ts'
import type { UpdateDriver } from './updates/host/update.driver.ts'
import { createSimVmDriver, seedSimVms } from './vms/index.ts'

const TIB = 1024 ** 4
/** Delay until the simulated DHCP notices that VMs were started, in milliseconds. */
const ADAPTERS_MS = 500
const HOLD_POLL_MS = 100

/** Operations that do not complete while the state directory has a file `hold-NAME`, so that tests can look at them. */
export type HeldOperation = 'installation' | 'update' | 'migration' | 'reboot'

/**
 * One simulated installation. It creates the simulated drivers that depend on each other: a rebooted host runs the
 * installed update, and DHCP has leases for running VMs. Other simulated drivers are created by their features.
 */
export interface Simulation {
  /** Percentage of driver calls that fail. */
  readonly chaosPercent: number
  hostIds(): Promise<string[]>
  /** Resolves when the operation is not held. */
  released(operation: HeldOperation, signal: AbortSignal): Promise<void>
  readonly hosts: HostDriver
  readonly management: ManagementDriver
  readonly updates: UpdateDriver
  readonly disks: DiskDriver
  readonly openPool: OpenPool
  readonly poolTypes: PoolTypes
  readonly volumeGroups: VolumeGroupDriver
  readonly networks: NetworkDriver
  readonly vms: ReturnType<typeof createSimVmDriver>
  /** Called before storage starts. */
  seedStorage(core: Core): Promise<void>
  /** Called before VMs start, when hosts, storage and networks run. */
  seedVms(
    core: Core,
    ports: Pick<
      Ports,
      | 'hosts'
      | 'maintenance'
      | 'placement'
      | 'peers'
      | 'protection'
      | 'protections'
      | 'storage'
      | 'networks'
      | 'connections'
      | 'memory'
    >,
  ): Promise<void>
}

/** Name of a stored resource, because names can make simulated steps fail. */
const nameIn = (store: Store, kinds: readonly Kind<unknown>[]) => async (id: string) => {
  for (const kind of kinds) {
    const header = await readKind(store, kind).header(id)
    if (header !== undefined) return header.name
  }
  return undefined
}

/** Three hosts, and pools that need neither root nor disk space. */
export function createSimulation({ sim, poolDir, stateDir }: Config, version: string, store: Store): Simulation {
  // The simulator runs without systemd and without root.
  process.env[SANDBOX_SWITCH] = 'off'
  const chaosPercent = sim.chaos
  const files = { mergeFiles: mergeSimDisk, growFile: growSimDisk, copyFile: copySimDisk }
  const isHeld = (operation: HeldOperation) => existsSync(join(stateDir, `hold-${operation}`))
  const released: Simulation['released'] = async (operation, signal) => {
    while (isHeld(operation)) await delay(HOLD_POLL_MS, undefined, { signal })
  }
  const stepMs = sim.instant ? 0 : 200
  const vms = createSimVmDriver({
    chaosPercent,
    ...(sim.instant && { delayMs: 0 }),
    ...files,
    midway: signal => released('migration', signal),
  })
  const nameOf = nameIn(store, [volumeKind, uploadKind, imageKind])
  const makePool = (root: string, capacityBytes: number) =>
    createSimPool({ root, capacityBytes, chaosPercent, stepMs, nameOf })
  const pool = makePool(poolDir, Math.ceil(2 + sim.seed / 100) * TIB)
  const sharedPool = makePool(join(poolDir, 'shared'), 8 * TIB)

  const disks = createSimDisks()
  const volumeGroups = createSimGroups()
  const hostName = sim.hosts?.[0] ?? 'sim-host'
  const number = sim.demo ? (SIM_HOST_NAMES as readonly string[]).indexOf(hostName) : 0
  const hostIds = async () => (await hosts.hosts()).map(({ id }) => id)
  const simHosts = async () => {
    const responds = async (id: string) => await succeeds(hosts.facts(id))
    return await Promise.all((await hosts.hosts()).map(async host => ({ ...host, responds: await responds(host.id) })))
  }
  const poolTypes = simPoolTypes({
    root: join(poolDir, 'pools'),
    stepMs,
    nameOf,
    disks,
    volumeGroups,
    hostName,
    hosts: simHosts,
    members: memberStore(store).list,
  })

  /** Network adapters of running VMs, for the simulated DHCP. */
  let adapters: { networkId: string; mac: string; hostName: string }[] = []
  const readAdapters = async () => {
    const running = new Set(vms.simulate.guests().flatMap(({ id, power }) => (power === 'running' ? id : [])))
    adapters = (await readKind(store, vmKind).list()).flatMap(({ id, name, config }) =>
      running.has(id) ? config.nics.map(({ networkId, mac }) => ({ networkId, mac, hostName: name })) : [],
    )
    networks.adaptersChanged()
  }
  const networks = createSimNetworks({ adapters: () => adapters, nameOf: nameIn(store, [networkKind]), chaosPercent })

  const management = createSimManagement({ directory: join(stateDir, 'management-network'), stepMs: 200 })

  const updates = createSimUpdateDriver({
    directory: join(stateDir, 'update'),
    version: version.replace('+', '.'),
    stepMs: 100,
    midway: signal => released('update', signal),
  })
  const hosts = createSimHostDriver({
    version,
    chaosPercent,
    live: sim.live,
    emulated: sim.emulated,
    downMs: sim.rebootMs,
    isHeld: () => isHeld('reboot'),
    firstNumber: number,
    ...(sim.hosts && { names: sim.hosts }),
    addressesOf: management.addressesNow,
    onReboot: updates.restart,
  })

  return {
    chaosPercent,
    hostIds,
    released,
    hosts,
    management,
    updates,
    disks,
    openPool: ({ config }) => (config.shared ? sharedPool : pool),
    poolTypes,
    volumeGroups,
    networks,
    vms,
    seedStorage: async core => {
      if (sim.seed > 0 || (sim.demo && number === 0)) await seedSimStorage(core, pool, { withSharedPool: !sim.demo })
    },
    seedVms: async (core, ports) => {
      await seedSimVms(core, vms, ports, sim.seed)
      await readAdapters()
      let isDue = false
      const readSoon = () => {
        if (isDue) return
        isDue = true
        const read = () => {
          isDue = false
          readAdapters().catch(error => core.log.debug({ err: error }, 'the simulation ended'))
        }
        setTimeout(read, ADAPTERS_MS).unref()
      }
      const listen = (event: ApiEvent) => {
        if (event.type === 'resource' && event.kind === 'vms') readSoon()
      }
      core.events.subscribe(undefined, listen, () => {})
    },
  }
}
