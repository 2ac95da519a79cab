import { systemSetting } from '../../core/api/system-setting.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { leaseRecord } from '../../model/members/failover.kind.ts'
import { FailoverSettings } from '../../model/members/failover.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { isSystemStopping } from '../../system/systemd/systemctl.ts'
import { withFurtherAddresses } from '../membership/member.addresses.ts'
import type { PeerPaths } from '../peers/client.ts'
import { createBmcDriver } from './bmc/bmc.driver.linux.ts'
import { createSimBmcDriver } from './bmc/bmc.driver.sim.ts'
import { bmcRoutes } from './bmc/bmc.routes.ts'
import { type BmcService, createBmcService } from './bmc/bmc.service.ts'
import { respondsBefore } from './bmc/responds.ts'
import { failoverRoutes } from './failover.routes.ts'
import { SIM_TIMES, TIMES } from './failover.rules.ts'
import { createFailoverService, type FailoverService } from './failover.service.ts'
import { createGuardUnit } from './guard/guard.driver.linux.ts'
import { createSimGuard } from './guard/guard.driver.sim.ts'
import type { GuardDriver } from './guard/guard.driver.ts'
import { storeLink } from './guard/link.store.ts'
import type { FencedStorage } from './storage/storage-fencing.context.ts'
import { storageFencingRoutes } from './storage/storage-fencing.routes.ts'
import { createStorageFencingService, type StorageFencingService } from './storage/storage-fencing.service.ts'
import { disksOf } from './storage/storage-fencing.store.ts'

const guardUnit = ({ core, config, local }: FeatureContext, clusterPaths: (hostId: string) => PeerPaths): GuardDriver =>
  createGuardUnit(config.runDir, async () => {
    const voters = local.current?.membership.endpoints
    // Only the service changes routes, and the guard must not depend on it.
    const endpoints =
      voters && withFurtherAddresses(voters, hostId => (hostId === core.hostId ? [] : clusterPaths(hostId)))
    const keys = { leaseKey: keyOf(leaseRecord, core.hostId), vmKeyPrefix: keyOf(vmKind) }
    return endpoints && { access: { ...keys, endpoints }, tls: local.files }
  })

const simGuard = ({ core }: FeatureContext, ports: Ports): GuardDriver =>
  createSimGuard({
    link: storeLink(core.store, core.hostId),
    times: SIM_TIMES,
    log: (level, message) => core.log[level === 'info' ? 'info' : 'warn'](message),
    isOn: vmId => ports.failover.ownVms().some(({ id, isOn }) => id === vmId && isOn),
    end: vmId => ports.failover.end(vmId),
  })

export function failoverFeature(
  context: FeatureContext,
  ports: Ports,
): Feature<FailoverService & { bmcs: BmcService; storageFencing: StorageFencingService }> {
  const { core, sim, local } = context
  const [peers, cluster] = [() => ports.peers, () => ports.cluster.get()]
  const driver = sim ? createSimBmcDriver(core.hostId, peers) : createBmcDriver(process.env.SYS_CLASS_DMI)
  const bmcs = createBmcService(core, { driver, peers, cluster })
  const storage: FencedStorage = { fenceOf: id => ports.storage.fenceOf(id), disksOf: id => disksOf(core.store, id) }
  const storageFencing = createStorageFencingService(core, storage)
  // Simulated hosts do not have their addresses in host networks.
  const clusterPaths = (hostId: string) => (sim ? [] : ports.hostNetworks.pathsTo(hostId, 'cluster'))
  const service = createFailoverService(core, {
    guard: sim ? simGuard(context, ports) : guardUnit(context, clusterPaths),
    bmc: driver,
    storage: { ...storage, sharedPools: () => ports.storage.sharedPools() },
    responds: (hostId, signal) => respondsBefore(ports.peers, hostId, clusterPaths(hostId), signal),
    isInContact: hostId => ports.peers.contactOf(hostId).responds,
    times: sim ? SIM_TIMES : TIMES,
    vms: () => ports.failover,
    generation: () => local.current?.membership.generation,
    etcdCluster: () => local.current?.store.cluster()?.toString(),
    cluster,
    // A simulated host ends with its service.
    isHostStopping: sim ? async () => true : isSystemStopping,
  })
  return {
    service: { ...service, bmcs, storageFencing },
    routes: [failoverRoutes(service), bmcRoutes(bmcs), storageFencingRoutes(storageFencing)],
    background: { 'high availability': service },
    systemSettings: [
      systemSetting({
        key: 'high-availability',
        title: 'High availability',
        scope: 'cluster',
        schema: FailoverSettings,
        caution: 'Enter the BMCs of the hosts again.',
        async read() {
          const { hosts: _, ...settings } = await service.get()
          return settings.enabled ? settings : undefined
        },
        write: saved => service.set(saved),
      }),
    ],
    supportData: {
      'high-availability': async () => ({
        ...(await service.get()),
        bmcs: await bmcs.list(),
        storageFencing: await storageFencing.list(),
      }),
    },
  }
}
