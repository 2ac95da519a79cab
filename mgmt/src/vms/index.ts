import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import type { Consumer } from '../core/shares/share.rules.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { RecycleBinSettings } from '../storage/bin/bin.schema.ts'
import { binRoutes } from './bin/bin.routes.ts'
import { viewerRoutes } from './console/viewer/viewer.routes.ts'
import { createViewers } from './console/viewer/viewers.ts'
import { windowsSetupRoutes } from './customisation/windows/setup.routes.ts'
import { vmRecoveryRoutes } from './failover/recovery.routes.ts'
import { folderRestorer } from './folders/folder.restore.ts'
import { proxmoxBackupRoutes } from './import/backups.routes.ts'
import { importRoutes } from './import/import.routes.ts'
import { linuxIncomingDriver } from './incoming/incoming.driver.linux.ts'
import { createSimIncomingDriver } from './incoming/incoming.driver.sim.ts'
import type { IncomingVmPort } from './incoming/incoming.port.ts'
import { createIncomingVms } from './incoming/incoming.ts'
import { createLibvirtDriver } from './libvirt/vm.driver.libvirt.ts'
import { metricsMoveRoutes } from './metrics/moves.routes.ts'
import { diskMoveRoutes } from './migration/disks/disk-moves.routes.ts'
import { migrationSettingsRoutes } from './migration/queue/settings.routes.ts'
import { MigrationSettings } from './migration/queue/settings.schema.ts'
import { migrationSettings } from './migration/queue/settings.ts'
import { obstacleRoutes } from './obstacles/obstacle.routes.ts'
import { bootOnceRoutes } from './power/boot-once.routes.ts'
import type { RecoverableVmPort } from './recoverable/recoverable.port.ts'
import { createRecoverableVms } from './recoverable/recoverable.ts'
import { relationRoutes } from './relations/relations.routes.ts'
import { createRelations } from './relations/relations.ts'
import { followHeldSizes } from './resource-pools/held-sizes.ts'
import { scheduleRestorer } from './schedule/schedule.restore.ts'
import { secureBootRoutes } from './secure-boot/secure-boot.routes.ts'
import { vmRoutes } from './vm.routes.ts'
import { createVmService, type VmService } from './vm.service.ts'

export { createSimVmDriver } from './sim/vm.driver.sim.ts'
export { seedSimVms } from './sim/vm.sim-seed.ts'

export function vmsFeature(
  { core, sim }: FeatureContext,
  ports: Ports,
): Feature<VmService> & { incoming: IncomingVmPort; recoverable: RecoverableVmPort } {
  const driver = sim?.vms ?? createLibvirtDriver()
  const service = createVmService(core, driver, ports, {
    prepare: sim && (() => sim.seedVms(core, ports)),
    peers: () => ports.peers,
    repositories: () => ports.repositories,
    standbyOf: volumeId => ports.recovery.standbyOf(volumeId),
    returningVms: name => ports.recovery.returningVms(name),
    isSuperseded: () => ports.cluster.isSuperseded(),
    siteGate: () => ports.recovery,
  })
  const openScreen = (id: string, signal: AbortSignal, consumer: Consumer) =>
    service.openConsole(id, 'vnc', signal, consumer)
  // Several simulations run on one computer.
  const viewers = createViewers(openScreen, core.log, sim && 0, () => ports.certificate.trustedContext())
  const relations = createRelations(service.backups.context, service, ports)
  const limits = migrationSettings(core)
  const incoming = createIncomingVms(
    service.backups.context,
    sim ? createSimIncomingDriver() : linuxIncomingDriver,
    service,
  )
  return {
    service,
    incoming,
    recoverable: createRecoverableVms(service.backups.context, service.snapshots, incoming.testNetworks),
    routes: [
      importRoutes(service),
      proxmoxBackupRoutes(service.proxmoxBackups),
      vmRoutes(service, relations),
      binRoutes(service.bin, ports.storage.bin),
      bootOnceRoutes(service),
      relationRoutes(relations),
      secureBootRoutes(service.secureBoot),
      windowsSetupRoutes(service.windowsSetup),
      viewerRoutes(service, viewers),
      metricsMoveRoutes(service),
      vmRecoveryRoutes(service.failover.recovery),
      diskMoveRoutes(service.diskMoves),
      obstacleRoutes(service.migration.obstacles),
      migrationSettingsRoutes(limits),
    ],
    background: {
      vms: service,
      'held sizes': followHeldSizes(core, service),
      viewers: { start: async () => {}, close: async () => viewers.close() },
    },
    withoutHost: { vms: service.ofUnreachableHost },
    checks: { hypervisor: () => driver.ping() },
    restorers: [folderRestorer(service.folders), scheduleRestorer(core, service.schedules)],
    systemSettings: [
      systemSetting({
        key: 'recycle-bin',
        title: 'Recycle bin',
        scope: 'installation',
        schema: RecycleBinSettings,
        read: () => ports.storage.bin.settings.get().then(ifSaved),
        write: saved => ports.storage.bin.settings.change(saved, NEVER_SAVED),
      }),
      systemSetting({
        key: 'migration-limits',
        title: 'Migration limits',
        scope: 'cluster',
        schema: MigrationSettings,
        read: () => limits.get().then(ifSaved),
        write: saved => limits.update(saved, NEVER_SAVED),
      }),
    ],
    supportData: { 'virtual-machines': () => service.list() },
  }
}
