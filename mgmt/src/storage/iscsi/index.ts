import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxIscsiDriver } from './iscsi.driver.linux.ts'
import { createSimIscsiDriver } from './iscsi.driver.sim.ts'
import { iscsiRestorer } from './iscsi.restore.ts'
import { iscsiRoutes } from './iscsi.routes.ts'
import { createIscsiService, type IscsiService } from './iscsi.service.ts'
import { sharedTargetRoutes } from './shared.routes.ts'
import { createSharedTargets } from './shared.service.ts'

export function iscsiFeature({ core, sim }: FeatureContext, ports: Ports): Feature<IscsiService> {
  const driver = sim ? createSimIscsiDriver() : createLinuxIscsiDriver()
  const service = createIscsiService(core, driver, ports.hosts, () => ports.storage)
  const shared = createSharedTargets(core, service, ports.hosts, () => ports.peers)
  return {
    service,
    routes: [iscsiRoutes(service), sharedTargetRoutes(shared)],
    background: { iscsi: service, 'iSCSI targets of all hosts': shared },
    restorers: [iscsiRestorer(core, service, shared)],
    supportData: { iscsi: service.get },
  }
}
