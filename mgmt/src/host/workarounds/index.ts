import { join } from 'node:path'
import type { ConfirmedFeature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxKernelDriver } from './kernel.driver.linux.ts'
import { createSimKernelDriver } from './kernel.driver.sim.ts'
import { createKernelService, type KernelService, kernelExecutor } from './kernel.service.ts'
import { createLinuxTuningDriver } from './tuning.driver.linux.ts'
import { createSimTuningDriver } from './tuning.driver.sim.ts'
import { createTuningService, type TuningService } from './tuning.service.ts'
import { kernelRoutes, tuningRoutes } from './workaround.routes.ts'

/** Workarounds belong to one machine's hardware, so a settings report does not carry them to another. */

export function kernelFeature(context: FeatureContext, { hosts, changes }: Ports): ConfirmedFeature<KernelService> {
  const driver = context.sim ? createSimKernelDriver(hosts) : createLinuxKernelDriver(context.config)
  const service = createKernelService(context.core, driver, hosts, changes)
  return {
    service,
    routes: [kernelRoutes(service)],
    executor: kernelExecutor(driver),
    background: { 'kernel settings': service },
    supportData: { kernel: async hostId => (await service.get(hostId)).settings },
  }
}

export function tuningFeature(context: FeatureContext, { hosts, changes }: Ports): ConfirmedFeature<TuningService> {
  const defaults = join(context.config.runDir, 'interface-defaults')
  const driver = context.sim ? createSimTuningDriver() : createLinuxTuningDriver(defaults, process.env.SYS_CLASS_NET)
  const service = createTuningService(context.core, driver, hosts, changes)
  return {
    service,
    routes: [tuningRoutes(service)],
    executor: service.executor,
    background: { 'interface tuning': service },
    supportData: { 'interface-tuning': async hostId => (await service.get(hostId)).settings },
  }
}
