import type { LocalMember } from './cluster/membership/local-member.ts'
import type { Config } from './config.ts'
import type { Routes } from './core/api/http.ts'
import type { MonitoringPort } from './core/api/monitoring.ports.ts'
import type { MemberPort, NeededPort, StreamPort } from './core/api/peers.ts'
import type { PlacementPort } from './core/api/placement.ts'
import type {
  CertificatePort,
  ChangeExecutor,
  ChangePort,
  ClusterPort,
  CopiesPort,
  Core,
  ExtensionPort,
  FailoverPort,
  GuestPort,
  GuestShutdownPort,
  HostNamePort,
  HostPort,
  HostPowerPort,
  HostStatePort,
  IdentityPort,
  ImportPort,
  MaintenanceModePort,
  MaintenancePort,
  NeighbourPort,
  NetworkPort,
  PeerPort,
  PlatformPort,
  ProtectionPort,
  Service,
  SetupPort,
  StoragePort,
  SupportData,
  UpdatePort,
  UsagePort,
  VmMovePort,
} from './core/api/ports.ts'
import type { ProxyPort } from './core/api/proxy.ports.ts'
import type { WithoutHost } from './core/api/silent-host.ts'
import type { NumberedEventHub } from './core/events/index.ts'
import type { ExchangeableStore } from './core/store/exchangeable.ts'
import type { TaskRunner } from './core/tasks/index.ts'
import type { HealthCheck, HealthReport } from './host/health/index.ts'
import type { Simulation } from './sim.ts'

/** The context of every feature. */
export interface FeatureContext {
  readonly core: Core & { store: ExchangeableStore; tasks: TaskRunner; events: NumberedEventHub }
  readonly config: Config
  readonly version: string
  /** Only in simulation mode: features then use their simulated drivers. */
  readonly sim: Simulation | undefined
  /** This host's part in a cluster. */
  readonly local: LocalMember
  readonly setup: SetupPort
  /** Name of the host that this service runs on. */
  hostName(): string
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
  readonly changes: ChangePort
  readonly storage: StoragePort & NeededPort & CopiesPort
  readonly networks: NetworkPort
  readonly usage: UsagePort
  readonly imports: ImportPort
  readonly guests: GuestPort
  readonly vmMoves: VmMovePort
  readonly failover: FailoverPort
  readonly protection: ProtectionPort
  readonly guestShutdown: GuestShutdownPort
  readonly extensions: ExtensionPort
  readonly maintenance: MaintenancePort & MaintenanceModePort
  readonly updates: UpdatePort
  readonly cluster: ClusterPort
  readonly placement: PlacementPort
  readonly peers: PeerPort & MemberPort & StreamPort
  readonly proxy: ProxyPort
  readonly monitoring: MonitoringPort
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
  /** Its resources on a host that does not respond. */
  withoutHost?: WithoutHost
}

/** A feature with settings that are reverted unless they are confirmed. */
export interface ConfirmedFeature<Offer> extends Feature<Offer> {
  executor: ChangeExecutor
}
