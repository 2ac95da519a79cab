import { ifSaved, systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createSimForwardDriver } from './forward.driver.sim.ts'
import { createSyslogDriver } from './forward.driver.syslog.ts'
import { forwardRoutes } from './forward.routes.ts'
import { ForwardConfig } from './forward.schema.ts'
import { createForwardService } from './forward.service.ts'
import { createJournalDriver } from './log.driver.journal.ts'
import { createSimLogDriver } from './log.driver.sim.ts'
import { logRoutes } from './log.routes.ts'
import { createLogService, type LogService } from './log.service.ts'

export function logsFeature({ core, config, sim }: FeatureContext, { hosts }: Ports): Feature<LogService> {
  const journal = sim ? createSimLogDriver(sim) : createJournalDriver()
  const receivers = sim ? createSimForwardDriver() : createSyslogDriver({ stateDir: config.stateDir })
  const service = createLogService(journal, hosts)
  const forwarding = createForwardService(core, journal, receivers, hosts)
  return {
    service,
    routes: [logRoutes(service), forwardRoutes(forwarding)],
    systemSettings: [
      systemSetting({
        key: 'log-forwarding',
        title: 'Log forwarding',
        scope: 'host',
        schema: ForwardConfig,
        async read() {
          const { settings, revision } = await forwarding.get(core.hostId)
          return ifSaved({ settings: settings.config, revision })
        },
        write: saved => forwarding.set(core.hostId, saved, () => {}),
      }),
    ],
    background: { 'log forwarding': forwarding },
  }
}
