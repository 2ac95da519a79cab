import type { Metrics } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core, Requestor, Service } from '../core/api/ports.ts'
import type { SilentHost } from '../core/api/silent-host.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Vm, VmAction, VmClone, VmCreate, VmMoveDisks, VmPreview, VmUpdate } from '../model/vms/vm.schema.ts'
import { createVmBackups, type VmBackups } from './backup/index.ts'
import { createVmBin, type VmBin } from './bin/bin.service.ts'
import { cloneTo } from './clones/vm.clone-elsewhere.ts'
import { frozenCopier } from './clones/vm.copy-frozen.ts'
import { type ConsoleSessions, createConsoleSessions } from './console/console-sessions.ts'
import { createScreenshots } from './console/screenshots.ts'
import { withSiteGate } from './context/start-gate.ts'
import { vmChanges } from './context/vm.changes.ts'
import { createChecks } from './context/vm.checks.ts'
import { type VmLists, vmLists } from './context/vm.lists.ts'
import { RESTORING } from './context/vm.locks.ts'
import { shownMedia } from './context/vm.media.ts'
import { BY_THE_SERVICE } from './context/vm.tasks.ts'
import { createCustomiser } from './customisation/customiser.ts'
import { createWindowsSetupService, type WindowsSetupService } from './customisation/windows/setup.service.ts'
import { createDeviceService, type DeviceService, type VmWithRevision } from './devices/device.service.ts'
import { growDisk } from './devices/vm.devices.ts'
import { insertLater, supersedeInserts } from './devices/vm.insert.ts'
import { createAdmission } from './failover/admission.ts'
import { createVmFailover, type VmFailover } from './failover/index.ts'
import { holdDisputedVms } from './failover/ownership.ts'
import { createPowerStates } from './failover/power-states.ts'
import { startAfterFailure } from './failover/start.ts'
import { createFolderService, type FolderService } from './folders/folder.service.ts'
import { createAgents } from './guest/agent.ts'
import { createGuestService, type GuestService } from './guest/guest.service.ts'
import { createGuestReports } from './guest/reports.ts'
import { createSeenAgents } from './guest/seen-agents.ts'
import { createProxmoxBackups, type ProxmoxBackups } from './import/backups.ts'
import { importFromUrl } from './import/from-url.ts'
import { type ImportPreview, type ImportPreviewRequest, VmImport } from './import/import.schema.ts'
import { previewImport } from './import/preview.ts'
import { importVm } from './import/vm.import.ts'
import type { ImportClaim } from './incoming/incoming.port.ts'
import { createLayouts } from './layout/layouts.ts'
import { createVm, deleteVm, previewVm } from './lifecycle/vm.create.ts'
import { editCloudInit, previewUpdate, updateVm } from './lifecycle/vm.edit.ts'
import { createMetricsMoves, type MovedMetrics } from './metrics/moves.ts'
import { createSampler, type Sampler } from './metrics/sampler.ts'
import { createDiskMoves, type DiskMoves } from './migration/disks/disk-moves.ts'
import { moveDisks } from './migration/disks/vm-disks.ts'
import { volumeUsers } from './migration/disks/volume-users.ts'
import { createMigrationService, type MigrationService } from './migration/index.ts'
import { toMove } from './migration/migration.rules.ts'
import { exportVm } from './ovf/vm.export.ts'
import type { BootSource } from './power/boot-once.schema.ts'
import { bootOnce } from './power/boot-once.ts'
import type { MemoryOverride, StartOverrides, VmStartPreview } from './power/start.schema.ts'
import { startVm } from './power/start.ts'
import { createAutostart } from './power/vm.autostart.ts'
import { actOnVm, previewStart, startForUser } from './power/vm.power.ts'
import { runningOn, runningVms } from './power/vm.running.ts'
import { createRepairs } from './recovery/repair.ts'
import { learnDefinition, repairAll, startBackgroundWork } from './recovery/startup.ts'
import { createScheduleService, type ScheduleService } from './schedule/schedule.service.ts'
import { createSecureBootService, type SecureBootService } from './secure-boot/secure-boot.service.ts'
import { refuseFrozen, refuseInSnapshot } from './snapshots/snapshot.checks.ts'
import { createSnapshotService, type SnapshotService } from './snapshots/snapshot.service.ts'
import { snapshotRecords } from './snapshots/snapshot.store.ts'
import { createContext, type VmPorts } from './vm.context.ts'
import type { VmDriver } from './vm.driver.ts'
import { createObserver } from './vm.observer.ts'
import type { VmServiceOptions } from './vm.options.ts'
import type { GuestPort, ImportPort, MemoryUsagePort, MeteringPort, UsagePort } from './vm.port.ts'
import { type StoredVm, vmRecords } from './vm.store.ts'
import { usageOf } from './vm.usage.ts'
import { viewOfUnreachable } from './vm.view.ts'

/** Use cases of VMs, and the part that other features use. All throw `ApiError` for what the user can correct. */
export interface VmService
  extends VmLists,
    Service,
    DeviceService,
    UsagePort,
    GuestPort,
    ImportPort,
    MeteringPort,
    MemoryUsagePort {
  readonly snapshots: SnapshotService
  readonly schedules: ScheduleService
  readonly proxmoxBackups: ProxmoxBackups
  readonly folders: FolderService
  readonly migration: Pick<MigrationService, 'migrate' | 'options' | 'returns' | 'obstacles'>
  readonly diskMoves: Pick<DiskMoves, 'move' | 'recover'>
  readonly failover: VmFailover
  readonly backups: VmBackups
  readonly bin: VmBin
  readonly importClaims: Map<string, ImportClaim>
  readonly secureBoot: SecureBootService
  readonly windowsSetup: WindowsSetupService
  powerOf(record: StoredVm): Vm['state']['power']
  ofUnreachableHost(host: SilentHost): Vm[]
  get(id: string): VmWithRevision
  create(wanted: VmCreate, by: Requestor): Promise<{ task: Task; vmId: string }>
  /** Validates like `create`, and returns the result without creating anything. */
  previewCreate(wanted: VmCreate): Promise<VmPreview>
  import(wanted: VmImport, by: Requestor): Promise<{ task: Task; vmId: string }>
  /** Downloads the archive first. */
  importFrom(
    source: { url: string; checksum?: string | undefined },
    wanted: Omit<VmImport, 'uploadId'>,
    by: Requestor,
  ): Promise<Task>
  previewImport(request: ImportPreviewRequest, by: Requestor): Promise<ImportPreview>
  /** Creates an OVA for download. */
  export(id: string, by: Requestor, poolId?: string): Promise<{ task: Task; exportId: string }>
  /** With a `task` when an image for a CD drive has to be copied from another host first: it is inserted after that. */
  update(
    id: string,
    change: VmUpdate,
    revision: number,
    by?: Requestor & MemoryOverride,
  ): Promise<VmWithRevision & { task?: Task }>
  /** Validates like `update`, and returns the result without storing it. */
  previewUpdate(id: string, change: VmUpdate, override?: MemoryOverride): Promise<Vm>
  /** The custom cloud-config of a VM. */
  userData(id: string): string
  clone(id: string, wanted: VmClone, by: Requestor): Promise<{ task: Task; vmId: string }>
  remove(id: string, deleteVolumes: boolean, by: Requestor, how?: { isFinal: boolean }): Promise<Task>
  power(id: string, action: VmAction, by: Requestor & StartOverrides): Promise<Task>
  /** Throws what a start would, or its task. */
  previewStart(id: string, override?: StartOverrides): Promise<VmStartPreview>
  bootOnce(id: string, source: BootSource, by: Requestor): Promise<Task>
  /** Moves all of its disks to another pool. */
  moveDisks(id: string, to: VmMoveDisks, by: Requestor): Promise<Task>
  /** The systems inside the VMs. */
  readonly guests: GuestService
  /** The load in the `seconds` before `end`, in Unix seconds, by default now. */
  metrics(id: string, seconds: number, end?: number): Metrics
  /** For monitoring: a VM that is gone has no values, and causes no error. */
  readonly sampled: Pick<Sampler, 'counters' | 'recent' | 'read'>
  /** Adds those of a VM that has moved here. */
  receiveMetrics(id: string, metrics: MovedMetrics): void
  screenshot: ReturnType<typeof createScreenshots>
  /** Opens a console for one client. Throws `illegal_state` while the VM is off. */
  openConsole: ConsoleSessions['open']
}

function standalone(): never {
  throw new ApiError('illegal_state', 'This host is not in a cluster.')
}

/** Creates the parts from the lowest layer to the highest (see the README of the service). */
export function createVmService(
  shared: Core,
  driver: VmDriver,
  ports: VmPorts,
  options: VmServiceOptions = {},
): VmService {
  const core = { ...shared, workers: shared.workers.group() }
  const { signal } = core.workers
  const repaired = Promise.withResolvers<boolean>()
  const records = vmRecords(core)
  const snapshotStore = snapshotRecords(core)
  const observer = createObserver(driver, core.workers)
  const layouts = createLayouts(core, records, observer)
  const changes = vmChanges(core, records, observer)
  const anyRuns = () => [...observer.all()].some(vm => vm.power === 'running')
  const configOf = (id: string) => records.find(id)?.config
  const sampler = createSampler(driver, core, anyRuns, configOf, ports.storage)
  const metricsMoves = createMetricsMoves(core, records, sampler, () => options.peers?.())
  const { storage, networks, hosts, maintenance, placement, protection, peers } = ports
  const { returningVms = async () => [] } = options
  const folders = createFolderService(core, options.peers ?? standalone, returningVms, (id, change) =>
    updateVm(context, context.require(id), change, context.require(id).revision, BY_THE_SERVICE),
  )
  const importClaims = new Map<string, ImportClaim>()
  const holderOf = (volumeId: string) =>
    options.standbyOf?.(volumeId) ?? importClaims.values().find(claim => claim.volumeIds.includes(volumeId))?.holder
  const seenAgents = createSeenAgents(core)
  const agentOf = createAgents(driver, seenAgents.note, id => records.find(id) ?? {})
  const runningIds = () => [...records.all()].map(({ id }) => id).filter(id => observer.get(id)?.power === 'running')
  const notifyUpdated = (id: string) => core.events.resource('vms', id, 'updated')
  const reports = createGuestReports(core.workers, driver, { agentOf, runningIds, notifyUpdated })
  const holders = { holderOf, returningVms }
  const checks = createChecks(records, storage, networks, hosts, folders, maintenance, holders, reports)
  const { isSuperseded = async () => false } = options
  const around = { placement, protection, isSuperseded, claims: storage.claims }
  const gateContext = { ...around, core, records, driver, snapshotsOf: snapshotStore.ofVm }
  const power = createPowerStates(gateContext)
  const context = createContext(core, driver, ports, {
    records,
    observer,
    checks,
    reports,
    layouts,
    sampler: { ...sampler, forget: metricsMoves.forget },
    follow: changes.follow,
    hasAgent: seenAgents.has,
    tools: {
      gate: withSiteGate({ ...power, ...createAdmission(gateContext) }, options.siteGate),
      startNew: (id): Promise<void> => startVm(context, id, { reason: 'user', isDefined: true }),
      keepingVm: (...deletion): ReturnType<VmBin['keepingVm']> => bin.keepingVm(...deletion),
      resumeRestore: (id, start): Promise<void> => backups.startOnExport(id, start),
      hasUnfinishedSnapshot: id =>
        snapshotStore.ofVm(id).some(({ phase, config }) => phase === 'creating' || config.revert !== undefined),
      refuseInSnapshot: volumeId => refuseInSnapshot(snapshotStore, records, volumeId),
      refuseFrozen: (volumeId, path) => refuseFrozen(snapshotStore, volumeId, path),
    },
  })
  context.hooks.deletion.push(seenAgents.forget)
  const autostart = createAutostart(context)
  const requestRepair = (id: string): Promise<void> => repairs.request(id)
  const snapshots = createSnapshotService(context, snapshotStore, { storage, networks, requestRepair })
  const schedules = createScheduleService(context, snapshots)
  const usage = usageOf(records, snapshotStore, context.powerOf, { holderOf })
  const diskMoves = createDiskMoves(core, storage.moves, volumeUsers(context, usage))
  const migration = createMigrationService(context, {
    disks: diskMoves,
    async needsLocalBackup(id) {
      const needed = (await backups.neededBackups()).find(({ vmId }) => vmId === id)
      return needed !== undefined && (await options.repositories?.().isLocal(needed.targetId)) === true
    },
    schedules,
    placement,
    hostName: hosts.hostName,
    peers,
    startAfterFailure: (id, task) => startAfterFailure(context, id, task, options.failoverTimes),
    members: options.peers ?? standalone,
    shutdownMs: options.shutdownMs,
    snapshots: snapshotStore,
    requestRepair,
  })
  const failover = createVmFailover(
    { ...context, ...gateContext, schedules, autostart, verdictOn: migration.obstacles.verdictOn },
    {
      power,
      migrate: vm => migration.relocate(vm, BY_THE_SERVICE),
      liveMigrate: (id, reason) =>
        migration.migrate(id, { live: true, start: false, shutDown: false, reason }, BY_THE_SERVICE),
      finishMerges: snapshots.finishMerges,
    },
    options.failoverTimes,
  )
  const guests = createGuestService(context, agentOf, reports, (...edit) => editCloudInit(context, ...edit))
  const backups = createVmBackups({ ...context, networks, guests, agentOf }, options.repositories)
  const bin = createVmBin({ ...backups.context, snapshots, noteAgent: seenAgents.note }, snapshotStore, placement)
  const repairs = createRepairs(context, snapshots, backups)
  const customiser = createCustomiser(context, agentOf, options)
  const windowsSetup = createWindowsSetupService(context)
  const consoles = createConsoleSessions(driver)
  const screenshot = createScreenshots(driver)
  const view = (id: string): VmWithRevision => {
    const record = context.require(id)
    return { vm: context.view(record), revision: record.revision }
  }

  return {
    snapshots,
    schedules,
    folders,
    migration,
    diskMoves,
    failover,
    backups,
    bin,
    importClaims,
    secureBoot: createSecureBootService(context),
    windowsSetup,
    async start() {
      await options.prepare?.()
      await holdDisputedVms(core)
      await records.load(signal)
      await snapshotStore.load(signal)
      await seenAgents.load()
      await guests.start()
      await backups.load()
      const repairVms = await repairs.prepare()
      await observer.start(changes.notify)
      repaired.resolve(repairAll(context, repairVms, backups))
      // Without the hypervisor the repair waits, and the rest of the service does not.
      if (observer.known) await repaired.promise
      for (const { id } of [...records.all()].filter(core.owns)) await learnDefinition(context, id)
      context.follow(context.memory.noteKill)
      sampler.start()
      metricsMoves.start()
      guests.follow()
      const parts = { networks, layouts, customiser, diskMoves, autostart, migration, failover, schedules, snapshots }
      startBackgroundWork(context, repaired.promise, { ...parts, windowsSetup })
    },
    async close() {
      await core.workers.close()
      consoles.close()
      await driver.close()
    },

    ...vmLists(context),
    powerOf: context.powerOf,
    ofUnreachableHost: host =>
      [...records.all()]
        .filter(({ hostId }) => hostId === host.id)
        .map(record => viewOfUnreachable(shownMedia(record, storage), host, storage.describeVolume)),
    get: view,
    create: (wanted, by) => createVm(context, wanted, by),
    previewCreate: wanted => previewVm(context, wanted),
    proxmoxBackups: createProxmoxBackups(context),
    import: (wanted, by) => importVm(context, wanted, by),
    importFrom: (source, wanted, by) => importFromUrl(context, source, wanted, by),
    previewImport: (request, by) => previewImport(context, request, by),
    async importArchive(uploadId, wanted, by) {
      // Downloads continue before VMs are known.
      await repaired.promise
      return (await importVm(context, VmImport.parse({ ...wanted, uploadId }), by)).task
    },
    export: async (id, by, poolId) => {
      const networkName = async (networkId: string) => (await networks.attachment(networkId)).name
      return await exportVm(context, context.require(id), networkName, by, poolId)
    },
    async update(id, change, revision, by = BY_THE_SERVICE) {
      const remote = await updateVm(context, context.require(id), change, revision, by)
      supersedeInserts(context, id, change)
      if (Object.keys(remote).length === 0) return view(id)
      const task = await insertLater(context, context.require(id), remote, by)
      return { ...view(id), task }
    },
    previewUpdate: async (id, change, override) => await previewUpdate(context, context.require(id), change, override),
    userData: id => context.require(id).config.cloudInit?.userData ?? '',
    clone: async (id, wanted, by) =>
      await cloneTo(context, { snapshots, placement, migration }, context.require(id), wanted, by),
    remove: async (id, ...how) => await deleteVm(context, context.require(id), ...how),
    async power(id, action, by) {
      const record = context.require(id)
      if (action === 'start' && core.tasks.hasHold(id, RESTORING)) return await backups.resume(id, by)
      if (action === 'start') return await startForUser(context, record, by, migration.startElsewhere)
      return await actOnVm(context, record, action, by, options.shutdownMs)
    },
    previewStart: async (id, override = {}) =>
      await previewStart(context, context.require(id), override, vm =>
        placement.hostToStartOn(toMove(vm, snapshotStore.ofVm(id))),
      ),
    bootOnce: async (id, source, by) => await bootOnce(context, context.require(id), source, by),
    moveDisks: async (id, to, by) => await moveDisks(context, diskMoves, context.require(id), to, by),
    ...createDeviceService(context, snapshots, options.shutdownMs),
    guests,
    sampled: sampler,
    metrics: (id, seconds, end) => sampler.read(context.require(id).id, seconds, end),
    receiveMetrics: (id, metrics) => metricsMoves.receive(context.require(id).id, metrics),
    async screenshot(id, holder) {
      context.assertCan('console', context.require(id))
      return await screenshot(id, holder)
    },
    async openConsole(id, which, signal, holder) {
      context.assertCan('console', context.require(id))
      return await consoles.open(id, which, signal, holder)
    },

    ...usage,
    ...bin.usage,
    chargesOn: context.memory.chargesOn,
    killedOn: context.memory.killedOn,
    growOpenVolume: (volumeId, sizeBytes) => growDisk(context, volumeId, sizeBytes),
    ...frozenCopier(context, snapshots),
    running: hostId => runningOn(context, hostId),
    awaitArrivals: migration.awaitArrivals,
    runningVms: () => runningVms(context),
    async act(id, action) {
      await driver.act(id, action)
      // The caller's next step depends on the power state, and the event may not have arrived yet.
      await observer.refresh(id)
    },
    moveAway: migration.moveAway,
    async moveRunning(...evacuation) {
      // An interrupted evacuation continues before the VMs are known.
      await repaired.promise
      await migration.moveRunning(...evacuation)
    },
    preview: migration.preview,
    async startAgain(ids, signal) {
      await repaired.promise
      await autostart.startAgain(ids, signal)
    },
  }
}
