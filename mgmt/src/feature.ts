import type { AccountsPort } from './auth/accounts.port.ts'
import type { SetupPort } from './auth/setup.port.ts'
import type { CatalogPort, RepositoryPort } from './backups/repository.port.ts'
import type { ClusterPort, ContactPort, NeighbourPort, StreamPort, SuccessorPort } from './cluster/cluster.port.ts'
import type { ProtectionPort, ProtectionStatusPort, SuspensionPort } from './cluster/failover/protection.port.ts'
import type { Levels } from './cluster/level/levels.ts'
import type { LocalMember } from './cluster/membership/local-member.ts'
import type { ClusterLoadPort, PlacementPort } from './cluster/placement/placement.port.ts'
import type { Roles } from './cluster/roles/roles.ts'
import type { Config } from './config.ts'
import type { Routes } from './core/api/http.ts'
import type { MemberPort } from './core/api/peers.ts'
import type { Core, Service, SupportData } from './core/api/ports.ts'
import type { WithoutHost } from './core/api/silent-host.ts'
import type { SystemSetting } from './core/api/system-setting.ts'
import type { NumberedEventHub } from './core/events/index.ts'
import type { Restorer } from './core/restore/restorer.ts'
import type { HostKeyring } from './core/secrets/host-keyring.ts'
import type { ConsumerNamed } from './core/shares/share.rules.ts'
import type { SqlDatabase } from './core/store/database.ts'
import type { ExchangeableStore } from './core/store/exchangeable.ts'
import type { TaskRunner } from './core/tasks/index.ts'
import type { ProxyPort } from './core/web/proxy.port.ts'
import type { RecoveryPort } from './disaster-recovery/recovery-plans/recovery.port.ts'
import type { ReplicaPort, ReplicationPort } from './disaster-recovery/replication/replication.port.ts'
import type { CertificatePort, IdentityPort } from './host/certificate/certificate.port.ts'
import type { ChangeExecutor, ChangePort, ChangeStatusPort } from './host/changes/change.port.ts'
import type { ExtensionPort } from './host/extensions/extension.port.ts'
import type { GuestShutdownPort } from './host/guest-shutdown/guest-shutdown.port.ts'
import type { HealthReport } from './host/health/health.schema.ts'
import type { HealthCheck } from './host/health/index.ts'
import type { MaintenanceModePort, MaintenancePort } from './host/maintenance/maintenance.port.ts'
import type { MemoryPort, MemoryStatePort } from './host/memory/memory.port.ts'
import type { HostNamePort, HostPort, HostPowerPort, HostStatePort, PlatformPort } from './host/overview/host.port.ts'
import type { MonitoringPort } from './monitoring/monitoring.port.ts'
import type { ReportPort } from './monitoring/notifications/report.port.ts'
import type { HostNetworkPort, UplinkPort } from './network/host-networks/host-network.port.ts'
import type { NetworkPort } from './network/network.port.ts'
import type { RoutingPort } from './network/routers/router.port.ts'
import type { ConnectionPort } from './network/security/security.port.ts'
import type { ProtectionsPort } from './protection/protection.port.ts'
import type { Simulation } from './sim.ts'
import type { SitesPort } from './sites/sites.port.ts'
import type { DiskPort } from './storage/disks/disk.port.ts'
import type { PoolFencePort, RegistrationPort } from './storage/fencing/fence.port.ts'
import type {
  CopiesPort,
  NeededPort,
  PoolDirectoryPort,
  PoolSpacePort,
  ReplicaVolumePort,
  StoragePort,
} from './storage/storage.port.ts'
import type { CephNetworkPort } from './storage/types/ceph/network.port.ts'
import type { AlertHistoryPort } from './timeline/timeline.port.ts'
import type { UpdatePort } from './updates/host/update.port.ts'
import type { RollingPort } from './updates/rolling/rolling.port.ts'
import type { VmBackupPort } from './vms/backup/backup.port.ts'
import type { FailoverPort, LostStoragePort, RescuePort, TakeOverPreviewPort } from './vms/failover/failover.port.ts'
import type { IncomingVmPort } from './vms/incoming/incoming.port.ts'
import type { VmMovePort } from './vms/migration/migration.port.ts'
import type { RecoverableVmPort } from './vms/recoverable/recoverable.port.ts'
import type { GuestPort, ImportPort, MemoryUsagePort, MeteringPort, UsagePort } from './vms/vm.port.ts'
import type { MappingTargets } from './vmware/mapping/targets.port.ts'

/** The context of every feature. */
export interface FeatureContext {
  readonly core: Core & { store: ExchangeableStore; tasks: TaskRunner; events: NumberedEventHub }
  /** Data of this host that is not configuration. */
  readonly hostDb: SqlDatabase
  readonly config: Config
  readonly version: string
  /** Only in simulation mode: features then use their simulated drivers. */
  readonly sim: Simulation | undefined
  /** This host's part in a cluster. */
  readonly local: LocalMember
  /** Encrypts the secrets in `core.hostStore`. */
  readonly hostKeyring: HostKeyring
  /** `core.level`, with what only the cluster and updates need. */
  readonly levels: Levels
  /** `core.roles`, with what only joining needs. */
  readonly roles: Roles
  readonly setup: SetupPort
  /** Name of the host that this service runs on. */
  hostName(): string
  /** Users and permissions are opened after the features. */
  accessRestorers(): Pick<Feature, 'restorers' | 'systemSettings'>
  accounts(): AccountsPort
  samlStatus: MonitoringPort['saml']
  /** Whose share of a limit the tasks and audit records of a requestor use. */
  readonly consumerNamed: ConsumerNamed
  reachedLimits: MonitoringPort['reachedLimits']
  /** The result of all health checks. */
  health(): Promise<HealthReport>
}

/**
 * What features use of each other. Some depend on each other: VMs use storage, and storage asks VMs who uses a volume.
 * A feature has to read the port of a feature that is created later when it needs it, not in its own constructor.
 */
export interface Ports {
  readonly hosts: HostPort & HostNamePort & HostPowerPort & HostStatePort & PlatformPort
  readonly neighbours: NeighbourPort
  readonly changes: ChangePort & ChangeStatusPort
  readonly disks: DiskPort
  readonly storage: StoragePort &
    NeededPort &
    CopiesPort &
    PoolDirectoryPort &
    PoolSpacePort &
    ReplicaVolumePort &
    PoolFencePort
  readonly cephNetworks: CephNetworkPort
  readonly networks: NetworkPort
  readonly routing: RoutingPort
  readonly connections: ConnectionPort
  readonly hostNetworks: HostNetworkPort & UplinkPort
  readonly usage: UsagePort
  readonly imports: ImportPort
  readonly incomingVms: IncomingVmPort
  readonly recoverableVms: RecoverableVmPort
  readonly guests: GuestPort & MeteringPort & MemoryUsagePort
  readonly memory: MemoryPort & MemoryStatePort
  readonly vmBackups: VmBackupPort
  readonly replication: ReplicationPort
  readonly replicas: ReplicaPort
  readonly recovery: RecoveryPort
  readonly vmMoves: VmMovePort
  readonly failover: FailoverPort & LostStoragePort & RescuePort & TakeOverPreviewPort
  readonly protection: ProtectionPort & ProtectionStatusPort & SuspensionPort & RegistrationPort
  readonly protections: ProtectionsPort
  readonly guestShutdown: GuestShutdownPort
  readonly extensions: ExtensionPort
  readonly maintenance: MaintenancePort & MaintenanceModePort
  readonly updates: UpdatePort
  readonly rolling: RollingPort
  readonly cluster: ClusterPort & SuccessorPort
  readonly placement: PlacementPort & ClusterLoadPort
  readonly peers: MemberPort & StreamPort & ContactPort
  readonly sites: SitesPort
  readonly repositories: RepositoryPort
  readonly backupCatalog: CatalogPort
  readonly mappingTargets: MappingTargets
  readonly restorers: readonly Restorer[]
  readonly proxy: ProxyPort
  readonly reports: ReportPort
  readonly monitoring: MonitoringPort
  readonly alertHistory: AlertHistoryPort
  readonly supportData: SupportData
  readonly certificate: Pick<CertificatePort, 'describe'> & IdentityPort
}

/** A feature, as returned by its `index.ts`. */
export interface Feature<Offer = unknown> {
  /** Its use cases, for other features and the console. */
  service: Offer
  routes: Routes[]
  /** Services that run in the background, by their name in the log. */
  background?: Record<string, Service>
  /** Health checks, by their name in the report. */
  checks?: Record<string, HealthCheck>
  supportData?: SupportData
  systemSettings?: SystemSetting[]
  /** Save its resources in settings reports, and restore them. */
  restorers?: Restorer[]
  /** Its resources on a host that does not respond. */
  withoutHost?: WithoutHost
}

/** A feature with settings that are reverted unless they are confirmed. */
export interface ConfirmedFeature<Offer> extends Feature<Offer> {
  executor: ChangeExecutor
}
