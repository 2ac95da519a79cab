import { systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxGuestShutdownDriver } from './guest-shutdown.driver.linux.ts'
import { createSimGuestShutdownDriver } from './guest-shutdown.driver.sim.ts'
import { guestShutdownRoutes } from './guest-shutdown.routes.ts'
import { DEFAULT_SECONDS, GuestShutdown } from './guest-shutdown.schema.ts'
import { createGuestShutdownService, type GuestShutdownService } from './guest-shutdown.service.ts'

export function guestShutdownFeature(
  { core, config, sim }: FeatureContext,
  ports: Ports,
): Feature<GuestShutdownService> {
  const driver = sim ? createSimGuestShutdownDriver() : createLinuxGuestShutdownDriver(config.stateDir)
  const service = createGuestShutdownService(core, driver, ports)
  return {
    service,
    routes: [guestShutdownRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'guest-shutdown',
        title: 'Guest shutdown timeout',
        scope: 'host',
        schema: GuestShutdown,
        async read() {
          const { settings } = await service.get(core.hostId)
          return settings.timeoutSeconds === DEFAULT_SECONDS ? undefined : settings
        },
        write: saved => service.set(core.hostId, saved, () => {}),
      }),
    ],
  }
}
