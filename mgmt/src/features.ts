import { customerPortFeature } from './access/customer-port/index.ts'
import { hashPassword } from './auth/password.ts'
import { backupsFeature } from './backups/index.ts'
import { failoverFeature } from './cluster/failover/index.ts'
import { clusterFeature } from './cluster/index.ts'
import { lazy } from './core/lib/lazy.ts'
import { systemRestorer } from './core/restore/system-restorer.ts'
import { disasterRecoveryFeatures } from './disaster-recovery/index.ts'
import type { Feature, FeatureContext, Ports } from './feature.ts'
import { certificateFeature } from './host/certificate/index.ts'
import type { ChangeExecutor } from './host/changes/change.port.ts'
import type { ChangeKind } from './host/changes/change.schema.ts'
import { changesFeature } from './host/changes/index.ts'
import { extensionsFeature } from './host/extensions/index.ts'
import { firewallFeature } from './host/firewall/index.ts'
import { guestShutdownFeature } from './host/guest-shutdown/index.ts'
import { hardwareFeature } from './host/hardware/index.ts'
import { installationFeature } from './host/installation/index.ts'
import { keyboardFeature } from './host/keyboard/index.ts'
import { logsFeature } from './host/logs/index.ts'
import { maintenanceFeature } from './host/maintenance/index.ts'
import { managementFeature } from './host/management/index.ts'
import { memoryFeature } from './host/memory/index.ts'
import { mirrorFeature } from './host/mirror/index.ts'
import { networkBootFeature } from './host/network-boot/index.ts'
import type { HostDriver } from './host/overview/host.driver.ts'
import { hostsFeature } from './host/overview/index.ts'
import { securityFeature } from './host/security/index.ts'
import { supportFeature } from './host/support/index.ts'
import { terminalFeature } from './host/terminal/index.ts'
import { timeFeature } from './host/time/index.ts'
import { upsFeature } from './host/ups/index.ts'
import { kernelFeature, tuningFeature } from './host/workarounds/index.ts'
import { alertsFeature } from './monitoring/alerts/index.ts'
import { insightsFeature } from './monitoring/insights/index.ts'
import { notificationsFeature } from './monitoring/notifications/index.ts'
import { prometheusFeature } from './monitoring/prometheus/index.ts'
import { monitoringPort } from './monitoring/sources.ts'
import { hostNetworksFeature } from './network/host-networks/index.ts'
import { networksFeature } from './network/index.ts'
import { routersFeature } from './network/routers/index.ts'
import { securityGroupsFeature } from './network/security/index.ts'
import { protectionsFeature } from './protection/index.ts'
import { proxyFeature } from './proxy/index.ts'
import { secretsFeature } from './secrets/index.ts'
import { selfTestFeature } from './self-test/index.ts'
import { sitesFeature } from './sites/index.ts'
import { storageAdaptersFeature } from './storage/adapters/index.ts'
import { disksFeature } from './storage/disks/index.ts'
import { storageFeature } from './storage/index.ts'
import { iscsiFeature } from './storage/iscsi/index.ts'
import { nvmeFeature } from './storage/nvme/index.ts'
import { timelineFeature } from './timeline/index.ts'
import { updateFeedFeature } from './updates/feed/index.ts'
import { updatesFeature } from './updates/host/index.ts'
import { rollingRestartFeature } from './updates/rolling/index.ts'
import { usageFeature } from './usage/index.ts'
import { vmsFeature } from './vms/index.ts'
import { resourcePoolsFeature } from './vms/resource-pools/index.ts'
import { schedulesFeature } from './vms/schedule/index.ts'
import { vmwareFeature } from './vmware/index.ts'

type Executors = Record<ChangeKind, ChangeExecutor>
export type Features = Awaited<ReturnType<typeof createFeatures>>

/** Creates all features and connects them, without starting them. */
export async function createFeatures(context: FeatureContext, hostDriver: HostDriver) {
  const monitoring: Ports['monitoring'] = monitoringPort(() => features, context)
  const ports: Ports = lazy<Ports>({
    hosts: () => hosts.service,
    neighbours: () => features.cluster.service,
    changes: () => changes.service,
    disks: () => disks.service,
    storage: () => storage.service,
    cephNetworks: () => storage.cephNetworks,
    networks: () => networks.service,
    routing: () => features.routers.service,
    connections: () => features.securityGroups.service,
    hostNetworks: () => features.hostNetworks.service,
    usage: () => features.vms.service,
    imports: () => features.vms.service,
    incomingVms: () => vms.incoming,
    recoverableVms: () => vms.recoverable,
    guests: () => features.vms.service,
    memory: () => features.memory.service,
    failover: () => features.vms.service.failover,
    protection: () => failover.service,
    protections: () => features.protections.service,
    vmBackups: () => features.vms.service.backups,
    replication: () => features.replication.service,
    replicas: () => features.replication.replicas,
    recovery: () => features.recoveryPlans.service,
    vmMoves: () => features.vms.service.migration,
    guestShutdown: () => features.guestShutdown.service,
    extensions: () => features.extensions.service,
    maintenance: () => ({
      ...maintenance.service,
      whyNoVms: id => maintenance.service.whyNoVms(id) ?? ups.service.whyNoVms(id),
    }),
    updates: () => features.updates.service,
    rolling: () => features.rollingRestart.service,
    cluster: () => features.cluster.service,
    placement: () => cluster.service.peers,
    peers: () => cluster.service.peers,
    sites: () => sites.service,
    certificate: () => features.certificate.service,
    mappingTargets: () => ({
      networks: networks.service,
      folders: vms.service.folders,
      resourcePools: features.resourcePools.service.pools,
      affinityRules: cluster.service.affinity,
    }),
    restorers() {
      const all = [...Object.values<Feature>(features), context.accessRestorers()]
      const settings = all.flatMap(({ systemSettings = [] }) => systemSettings)
      return [...all.flatMap(({ restorers = [] }) => restorers), systemRestorer(settings)]
    },
    repositories: () => features.backups.service,
    backupCatalog: () => features.backups.service,
    reports: () => features.notifications.service,
    proxy: () => proxy.service,
    monitoring: () => monitoring,
    alertHistory: () => features.timeline.service.alertHistory,
    supportData() {
      const all: Feature[] = Object.values(features)
      return Object.fromEntries(all.flatMap(({ supportData = {} }) => Object.entries(supportData)))
    },
  })
  /** Carries out the pending changes of each kind. */
  const executors: Executors = lazy<Executors>({
    'host-name': () => hosts.executor,
    'management-network': () => features.management.executor,
    'host-networks': () => features.hostNetworks.executor,
    'interface-tuning': () => features.tuning.executor,
    kernel: () => features.kernel.executor,
    firewall: () => features.firewall.executor,
    certificate: () => features.certificate.executor,
  })
  const hosts = hostsFeature(context, ports, hostDriver)
  const maintenance = maintenanceFeature(context, ports)
  const ups = upsFeature(context, ports, id => hostDriver.act(id, 'power-off'))
  const changes = await changesFeature(context, ports, executors)
  const proxy = proxyFeature(context)
  const storage = storageFeature(context, ports)
  const disks = disksFeature(context, ports)
  const networks = networksFeature(context, ports)
  const cluster = clusterFeature(context, ports)
  const sites = sitesFeature(context, ports)
  const failover = failoverFeature(context, ports)
  const vms = vmsFeature(context, ports)
  const hardware = hardwareFeature(context, ports)
  const { standbyStates, ...disasterRecovery } = disasterRecoveryFeatures(context, ports)
  /** In the order in which they start. */
  const features = {
    // The others may write to its store when they start.
    cluster,
    hosts,
    // Before any task starts.
    timeline: timelineFeature(context, ports),
    protections: protectionsFeature(context),
    // Before VMs start with their host.
    maintenance,
    ups,
    rollingRestart: rollingRestartFeature(context, ports),
    // It can interrupt links, so it comes before fencing and storage depend on them.
    tuning: tuningFeature(context, ports),
    // No VM starts before it is known whether another host has taken it over.
    failover,
    firewall: firewallFeature(context, ports),
    // An unconfirmed change is reverted before the others start, which may take long.
    changes,
    // Before the slow ones: the lease of a gateway runs out within seconds of a restart.
    routers: routersFeature(context, ports, networks.service),
    // Storage is reached over them.
    hostNetworks: hostNetworksFeature(context, ports),
    // Replicated VMs ask the other site before they start.
    sites,
    extensions: extensionsFeature(context, ports),
    // Pools may be on their disks.
    iscsi: iscsiFeature(context, ports),
    nvme: nvmeFeature(context, ports),
    storageAdapters: storageAdaptersFeature(context, ports),
    storage,
    networks,
    securityGroups: securityGroupsFeature(context, ports, networks.service),
    // VMs that start with the host may have devices that this makes.
    hardware,
    // No VM may take the volumes of a standby.
    standbyStates,
    // Its limit applies to the VMs that start with the host.
    memory: memoryFeature(context, ports),
    vms,
    resourcePools: resourcePoolsFeature(context, ports),
    schedules: schedulesFeature(context, vms.service),
    backups: backupsFeature(context, ports),
    ...disasterRecovery,
    vmware: vmwareFeature(context, ports),
    logs: logsFeature(context, ports),
    support: supportFeature(context, ports),
    updates: await updatesFeature(context, ports),
    updateFeed: await updateFeedFeature(context, ports),
    networkBoot: networkBootFeature(context, ports, hashPassword),
    mirror: mirrorFeature(context, ports),
    certificate: certificateFeature(context, ports),
    disks,
    guestShutdown: guestShutdownFeature(context, ports),
    installation: installationFeature(context, ports),
    kernel: kernelFeature(context, ports),
    keyboard: keyboardFeature(context, ports),
    management: managementFeature(context, ports),
    security: securityFeature(context, ports),
    selfTest: selfTestFeature(context, ports, { vms: vms.service, hardware: hardware.service }),
    terminal: terminalFeature(context, ports),
    time: timeFeature(context, ports),
    proxy,
    customerPort: customerPortFeature(context),
    secrets: secretsFeature(context),
    notifications: notificationsFeature(context, ports),
    insights: insightsFeature(context, ports),
    usage: usageFeature(context, ports),
    // It looks at all the others.
    alerts: alertsFeature(context, ports),
    prometheus: prometheusFeature(context, ports),
  }
  return features
}
