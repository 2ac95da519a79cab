import type { StreamPort } from '../cluster/cluster.port.ts'
import type { ProtectionPort, ProtectionStatusPort } from '../cluster/failover/protection.port.ts'
import type { PlacementPort } from '../cluster/placement/placement.port.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import type { MaintenancePort } from '../host/maintenance/maintenance.port.ts'
import type { MemoryPort } from '../host/memory/memory.port.ts'
import type { HostPort, PlatformPort } from '../host/overview/host.port.ts'
import type { Virtualisation } from '../host/overview/host.schema.ts'
import { whyHostCannotRun } from '../model/hardware/presets.rules.ts'
import { resourcePoolKind } from '../model/resource-pools/resource-pool.kind.ts'
import { partitionOf, poolIdOf } from '../model/resource-pools/tree.rules.ts'
import type { PowerState, Vm } from '../model/vms/vm.schema.ts'
import type { NetworkPort } from '../network/network.port.ts'
import { candidateOf } from '../network/security/membership.rules.ts'
import type { ConnectionPort } from '../network/security/security.port.ts'
import type { ProtectionsPort } from '../protection/protection.port.ts'
import type { StoragePort } from '../storage/storage.port.ts'
import { createMemoryClaims, type MemoryClaims } from './context/memory-claims.ts'
import { createPendingEdits, type PendingEdits } from './context/pending-edits.ts'
import type { Checks } from './context/vm.checks.ts'
import {
  AWAITING_REPAIR,
  NOT_IMPORTED,
  NOT_REPAIRED,
  NOT_RESTORED,
  RESTORING,
  STREAMING,
  SWITCHING_FILES,
  startLockOf,
  type VmLocks,
  vmLocks,
} from './context/vm.locks.ts'
import { shownMedia } from './context/vm.media.ts'
import { removalFinisher } from './context/vm.removal.ts'
import { type SpecOf, specResolver } from './context/vm.spec.ts'
import type { StepTools } from './context/vm.tools.ts'
import { windowsSetups } from './customisation/windows/setup.store.ts'
import { setupFiles } from './customisation/windows/unattend.rules.ts'
import { addressesOfVm } from './guest/addresses.rules.ts'
import type { GuestReports } from './guest/reports.ts'
import { type ClusterPresets, clusterCpu, clusterPresets } from './hardware/cluster-cpu.ts'
import type { Layouts } from './layout/layouts.ts'
import type { Sampler } from './metrics/sampler.ts'
import { inProject } from './restrictions/project-spec.ts'
import { hasOpenPort } from './vlans/open-ports.rules.ts'
import type { ObservedVm, VmDriver, VmSpec } from './vm.driver.ts'
import type { VmObserver } from './vm.observer.ts'
import type { Belonging } from './vm.port.ts'
import { type VmVerb, whyNot } from './vm.rules.ts'
import type { StoredVm, VmRecords } from './vm.store.ts'
import { driftOf, FENCED, powerOf, viewOf } from './vm.view.ts'

export interface VmPorts {
  storage: StoragePort
  networks: NetworkPort
  connections: ConnectionPort
  hosts: HostPort & PlatformPort
  maintenance: MaintenancePort
  memory: MemoryPort
  placement: PlacementPort
  peers: StreamPort
  protection: ProtectionPort & ProtectionStatusPort
  protections: Pick<ProtectionsPort, 'of'>
}

/** All that the parts of VMs share. Each takes only the members that it needs. */
export interface VmContext extends VmLocks {
  readonly core: Core
  readonly records: VmRecords
  readonly driver: VmDriver
  readonly observer: VmObserver
  readonly checks: Checks
  readonly tools: StepTools
  /** The newest request for each CD drive that waits until its image is copied to this host. */
  readonly pendingInserts: Map<string, symbol>
  /** VMs whose guest was asked to shut down and has not done so yet. */
  readonly shuttingDown: Set<string>
  readonly memory: MemoryClaims
  readonly edits: PendingEdits
  require(id: string): StoredVm
  /** Undefined for a VM that is deleted, or belongs to another host. */
  own(id: string): StoredVm | undefined
  /** Calls `listener` for each VM of this host or its hypervisor now, and whenever the hypervisor reports a change. */
  follow(listener: (id: string) => unknown): void
  view(record: StoredVm): Vm
  /** The power state in `view`, without the rest. */
  powerOf(record: Pick<StoredVm, 'id'>): PowerState
  virtualisation(hostId: string): Virtualisation
  presets(): Promise<ClusterPresets>
  whyNoVms: MaintenancePort['whyNoVms']
  whyNotHere: ProtectionPort['whyNotHere']
  /** Completes what a VM needs before it is used: its arrival from another host, and the customisation of a clone. */
  finishArrival(id: string): Promise<void>
  /** Where the parts above add their steps to `finishArrival`, `tools.deleteDependents` and `tools.replicateFirmware`. */
  readonly hooks: Record<'arrival' | 'deletion' | 'firmware', ((id: string) => Promise<void>)[]>
  /** By the names under which the recycle bin stores them. */
  readonly belongings: Map<string, Belonging>
  /** Why clones did not get their own identity. */
  readonly customisationProblems: Map<string, string>
  /** Drops what is cached about a deleted VM, and reports the deletion. */
  forget(id: string): void
  /** Whether a guest agent has responded in the VM before. */
  hasAgent(id: string): boolean
  /** Waits briefly until the networks of a newly started or migrated VM forward its packets. */
  awaitNetworks(id: string): Promise<void>
  readonly security: ConnectionPort & { isTracked(vm: StoredVm): boolean }
  /** Recomputes the desired definition of the VM. */
  learn(id: string): Promise<void>
  /** True when the next start would not apply the config: the definition is missing, or another tool changed it. */
  needsDefinition(id: string): boolean
}

/** The store, the hypervisor and storage. */
export type VmBasics = Pick<VmContext, 'core' | 'records' | 'driver' | 'observer' | 'tools'>

/** What it takes to start and stop VMs. */
export type PowerContext = VmBasics &
  Pick<VmContext, 'checks' | 'require' | 'assertCan' | 'task' | 'shuttingDown' | 'virtualisation' | 'memory'> &
  Pick<VmContext, 'whyNotHere' | 'finishArrival' | 'needsDefinition' | 'awaitNetworks' | 'edits'>

/** Null for unknown values. */
const rounded = (value = Number.NaN, parts: number): number | null =>
  Number.isNaN(value) ? null : Math.round(value * parts) / parts

export function createContext(
  core: Core,
  driver: VmDriver,
  ports: VmPorts,
  parts: {
    records: VmRecords
    observer: VmObserver
    checks: Checks
    layouts: Layouts
    sampler: Sampler
    reports: Pick<GuestReports, 'of'>
    follow: VmContext['follow']
    hasAgent: VmContext['hasAgent']
    /** Those that the layers above provide. */
    tools: Pick<
      StepTools,
      | 'gate'
      | 'keepingVm'
      | 'startNew'
      | 'resumeRestore'
      | 'hasUnfinishedSnapshot'
      | 'refuseInSnapshot'
      | 'refuseFrozen'
    >
  },
): VmContext {
  const { records, observer, sampler, reports } = parts
  const edits = createPendingEdits(core, observer)
  const { storage, networks } = ports
  const specs = new Map<string, VmSpec>()
  const shuttingDown = new Set<string>()
  const customisationProblems = new Map<string, string>()
  const hooks: VmContext['hooks'] = { arrival: [], deletion: [], firmware: [] }
  const runHooks = async (name: keyof typeof hooks, id: string) => {
    for (const hook of hooks[name]) await hook(id)
  }
  const setups = windowsSetups(core.store)
  const resolve = specResolver(storage, networks)
  /** Another tool may have taken a snapshot: the files in the definition are the volumes' current ones. */
  const noteFiles = async ({ id: vmId, config }: Pick<StoredVm, 'id' | 'config'>, observed: ObservedVm | undefined) => {
    if (core.tasks.hasHold(vmId, SWITCHING_FILES) || core.tasks.hasHold(vmId, AWAITING_REPAIR)) return
    for (const { id, volumeId, removal } of config.disks) {
      const disk = observed?.hardware.disks.find(each => each.id === id)
      if (disk === undefined) continue
      await storage.noteCurrentFile(volumeId, { path: disk.path, format: disk.format }).catch(error => {
        // The pool of a removed disk may be permanently lost: the VM stays usable without it.
        if (removal === undefined || !(error instanceof ApiError && error.code === 'unavailable')) throw error
      })
    }
  }
  const learn = async (record: Parameters<SpecOf>[0], observed: ObservedVm | undefined) => {
    await noteFiles(record, observed)
    const layout = observed === undefined ? await parts.layouts.of(record.id) : undefined
    const pools = await readKind(core.store, resourcePoolKind).list()
    const poolId = poolIdOf(pools, { ...records.find(record.id), ...record })
    const own = await inProject(
      core.store,
      { ...records.find(record.id), ...record },
      await resolve(record),
      observed?.name,
    )
    const answers = record.config.guestType === 'windows' && (await setups.get(record.id))?.value.answers
    const spec = {
      ...own,
      layout,
      ...(answers && { setupFiles: setupFiles(answers, record.config) }),
      ...(poolId && { partition: partitionOf(pools, poolId) }),
    }
    specs.set(record.id, spec)
    return spec
  }
  /** While a VM is being created, no other tool can have defined it. */
  const specOf: SpecOf = async record =>
    await learn(record, record.phase === 'creating' ? undefined : await observer.refresh(record.id))

  /** Comparing takes longest when many VMs are listed, and its result seldom changes. */
  const drifts = new WeakMap<ObservedVm, { spec: VmSpec | undefined; drift: string | undefined }>()
  const drift = (id: string): string | undefined => {
    const observed = observer.get(id)
    const spec = specs.get(id)
    if (observed === undefined) return undefined
    const known = drifts.get(observed)
    if (known !== undefined && known.spec === spec) return known.drift
    const fresh = { spec, drift: driftOf(observed, spec) }
    drifts.set(observed, fresh)
    return fresh.drift
  }

  const whyHeld = (id: string) => {
    if (core.tasks.hasHold(id, RESTORING)) return NOT_RESTORED
    if (core.tasks.hasHold(id, STREAMING)) return NOT_IMPORTED
    return core.tasks.hasHold(id, AWAITING_REPAIR) ? NOT_REPAIRED : undefined
  }

  const isFenced = (id: string) =>
    ports.protection.isPaused(id) && !['off', 'crashed'].includes(observer.get(id)?.power ?? 'off')

  const view = (record: StoredVm): Vm => {
    const observed = observer.get(record.id)
    const point = sampler.latest(record.id)
    const taskId = core.tasks.holder(record.id)?.id ?? null
    const report = observed?.power === 'running' ? reports.of(record.id) : undefined
    return viewOf(shownMedia(record, storage), {
      observed,
      volumeOf: volumeId => storage.describeVolume(volumeId),
      hypervisorKnown: observer.known,
      hostName: ports.hosts.hostName(record.hostId),
      hostRefusal: whyHostCannotRun(record.config, ports.hosts.virtualisation(record.hostId)),
      addresses: addressesOfVm(
        record.config,
        mac => networks.addressesOf(mac),
        report?.interfaces,
        observed?.power === 'running' && report === undefined,
      ),
      guest: report?.health,
      hasPendingEdit: edits.isPending(record),
      taskId,
      isShuttingDown: shuttingDown.has(record.id),
      drift: drift(record.id),
      restoreProblem: taskId === null ? whyHeld(record.id) : undefined,
      startLock: startLockOf(core, record.id),
      customisationProblem: record.config.customisation && customisationProblems.get(record.id),
      hasAgent: parts.hasAgent(record.id),
      highAvailability: ports.protection.statusOf(record.id),
      isFenced: isFenced(record.id),
      protections: ports.protections.of(record.id),
      cpuPercent: rounded(point?.cpuPercent, 10),
      memoryUsedMiB: rounded(point?.memoryUsedMiB, 1),
      residentMiB: sampler.residentMiB(record.id),
    })
  }

  const assertState = (verb: VmVerb, record: StoredVm) => {
    const hostRefusal = () => whyHostCannotRun(record.config, ports.hosts.virtualisation(record.hostId))
    const vm = view(record)
    if (verb === 'resume' && isFenced(record.id)) throw new ApiError('illegal_state', FENCED)
    const reason = whyNot(verb, vm) ?? (verb === 'start' ? hostRefusal() : undefined)
    // With the power state, a client can tell a VM that is already where it should be from a failure.
    if (reason !== undefined) throw new ApiError('illegal_state', reason, { details: { power: vm.state.power } })
    const maintenance = verb === 'start' || verb === 'revert' ? ports.maintenance.whyNoVms(record.hostId) : undefined
    if (maintenance !== undefined) throw new ApiError('illegal_state', `Not possible: ${maintenance}`)
  }

  return {
    ...vmLocks(core, records, assertState, id => observer.refresh(id)),
    core,
    records,
    driver,
    observer,
    checks: parts.checks,
    tools: {
      level: core.level,
      ...parts.tools,
      records,
      driver,
      storage,
      specOf,
      async prepareCpu(record, spec) {
        if (record.config.cpuModel !== 'cluster' || !record.config.hardwareVirtualisation) return
        await driver.define({ ...(spec ?? (await specOf(record))), clusterCpu: await clusterCpu(core, ports.hosts) })
      },
      checkReferences: async record => void (await resolve(record)),
      noteFiles: async record => await noteFiles(record, await observer.refresh(record.id)),
      finishRemovals: removalFinisher({ core, records, driver, storage, specOf }),
      checks: parts.checks,
      layouts: parts.layouts,
      windowsSetups: setups,
      deleteDependents: ({ id }) => runHooks('deletion', id),
      replicateFirmware: id => runHooks('firmware', id),
      invalidateDefinition: id => void specs.delete(id),
    },
    shuttingDown,
    edits,
    memory: createMemoryClaims({ core, records, observer, driver }, ports, sampler.residentMiB),
    pendingInserts: new Map(),
    view,
    powerOf: ({ id }) =>
      powerOf({ observed: observer.get(id), hypervisorKnown: observer.known, isShuttingDown: shuttingDown.has(id) }),
    virtualisation: ports.hosts.virtualisation,
    presets: () => clusterPresets(core, ports.placement.commonCpuLevel()),
    whyNoVms: ports.maintenance.whyNoVms,
    whyNotHere: vmId => ports.protection.whyNotHere(vmId),
    awaitNetworks: id => ports.networks.awaitConnected(records.find(id)?.config.nics ?? []),
    security: {
      isTracked: vm =>
        ports.networks.isFiltered(candidateOf(vm)) ||
        vm.config.nics.some(nic => ports.networks.isRouted(nic.networkId)),
      connectionsOf: async ids => await ports.connections.connectionsOf(ids),
      adopt: async connections => await ports.connections.adopt(connections),
    },
    finishArrival: id => runHooks('arrival', id),
    hooks,
    belongings: new Map(),
    customisationProblems,
    hasAgent: parts.hasAgent,
    forget(id) {
      specs.delete(id)
      sampler.forget(id)
      core.events.resource('vms', id, 'deleted')
    },
    async learn(id) {
      const record = records.find(id)
      if (record?.phase === 'ready') await learn(record, observer.get(id))
    },
    needsDefinition(id) {
      const observed = observer.get(id)
      // A VM that was renamed while it ran still has its former name there.
      const isRenamed = observed !== undefined && observed.name !== records.find(id)?.name
      const spec = specs.get(id)
      if (observed === undefined || isRenamed || spec === undefined) return true
      if (observed.hardware.partition !== spec.partition) return true
      return drift(id) !== undefined || hasOpenPort(observed.hardware.nics, spec.nics)
    },

    require: records.known,
    own(id) {
      const record = records.find(id)
      return record !== undefined && core.owns(record) ? record : undefined
    },
    follow: parts.follow,
  }
}
