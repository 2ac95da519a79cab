import { systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxTimeDriver } from './time.driver.linux.ts'
import { createSimTimeDriver } from './time.driver.sim.ts'
import { timeRoutes } from './time.routes.ts'
import { TimeConfig } from './time.schema.ts'
import { createTimeService, type TimeService } from './time.service.ts'

export function timeFeature({ core, config, sim }: FeatureContext, { hosts }: Ports): Feature<TimeService> {
  const driver = sim ? createSimTimeDriver(sim) : createLinuxTimeDriver({ runDir: config.runDir })
  const service = createTimeService(core, driver, hosts)
  return {
    service,
    routes: [timeRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'time',
        title: 'Time zone and time servers',
        scope: 'host',
        schema: TimeConfig,
        async read() {
          const current = await driver.read(core.hostId)
          return current.timeZone === 'UTC' && current.ntpServers.length === 0 ? undefined : current
        },
        write: saved => service.set(core.hostId, saved, () => {}),
      }),
    ],
    supportData: { time: async hostId => (await service.get(hostId)).settings },
  }
}
