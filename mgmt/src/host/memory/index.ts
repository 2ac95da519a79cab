import { ifSaved, NEVER_SAVED, systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxMemoryDriver } from './memory.driver.linux.ts'
import { createSimMemoryDriver } from './memory.driver.sim.ts'
import { memoryRoutes } from './memory.routes.ts'
import { MemorySettings } from './memory.schema.ts'
import { createMemoryService, type MemoryService } from './memory.service.ts'

export function memoryFeature({ core, sim }: FeatureContext, ports: Ports): Feature<MemoryService> {
  const service = createMemoryService(core, sim ? createSimMemoryDriver(sim.vms) : createLinuxMemoryDriver(), ports)
  return {
    service,
    routes: [memoryRoutes(service)],
    background: { memory: service },
    systemSettings: [
      systemSetting({
        key: 'memory',
        title: 'Memory overcommitment',
        scope: 'installation',
        schema: MemorySettings,
        caution: 'With a limit, VMs that exceed the memory budget of their host do not start.',
        read: () => service.get().then(ifSaved),
        write: saved => service.change(saved, NEVER_SAVED),
      }),
    ],
  }
}
