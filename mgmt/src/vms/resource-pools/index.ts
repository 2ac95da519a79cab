import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { limitWrites } from '../../core/kinds/write-limits.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import type { FeatureContext, Ports } from '../../feature.ts'
import {
  ResourcePool,
  ResourcePoolCreate,
  ResourcePoolUpdate,
} from '../../model/resource-pools/resource-pool.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { createEnforcer } from './enforcer.ts'
import { withinMemoryLimit } from './memory-limit.ts'
import { createResourcePoolService } from './resource-pool.service.ts'
import { simulatedSlices } from './slice.driver.sim.ts'
import { systemdSlices } from './slice.driver.systemd.ts'

export function resourcePoolsFeature({ core, sim }: FeatureContext, ports: Ports) {
  limitWrites(vmKind, withinMemoryLimit)
  const pools = createResourcePoolService(core, () => ports.placement.totalCapacity())
  const enforcer = createEnforcer(core, sim ? simulatedSlices : systemdSlices, {
    threads: () => ports.monitoring.hosts().find(({ id }) => id === core.hostId)?.state.cpu.threads ?? 1,
    vms: () => ports.placement.allVms(),
  })
  return {
    service: { ...enforcer, pools },
    restorers: [kindRestorer(pools)],
    routes: [
      resourceRoutes(pools, {
        previewsDeletion: true,
        item: ResourcePool,
        create: ResourcePoolCreate,
        update: ResourcePoolUpdate,
        sites: 'open',
      }),
    ],
    background: { 'resource pools': enforcer },
  }
}
