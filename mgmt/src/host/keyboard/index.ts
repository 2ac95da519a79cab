import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxKeyboardDriver } from './keyboard.driver.linux.ts'
import { createSimKeyboardDriver } from './keyboard.driver.sim.ts'
import { keyboardRoutes } from './keyboard.routes.ts'
import { createKeyboardService, type KeyboardService } from './keyboard.service.ts'

export function keyboardFeature({ core, config, sim }: FeatureContext, { hosts }: Ports): Feature<KeyboardService> {
  const driver = sim ? createSimKeyboardDriver() : createLinuxKeyboardDriver({ runDir: config.runDir })
  const service = createKeyboardService(core, driver, hosts)
  return {
    service,
    routes: [keyboardRoutes(service)],
    supportData: { keyboard: async hostId => (await service.get(hostId)).settings.config },
  }
}
