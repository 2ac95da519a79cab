import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import {
  NotificationChannel,
  NotificationChannelCreate,
  NotificationChannelUpdate,
} from '../../model/alerts/channel.schema.ts'
import { Silence, SilenceCreate, SilenceUpdate } from '../../model/alerts/silence.schema.ts'
import { channelRestorer } from './channel.restore.ts'
import { channelTestRoutes } from './channel.routes.ts'
import { createChannelService } from './channel.service.ts'
import { knownAlerts } from './known-alerts.ts'
import type { ReportPort } from './report.port.ts'
import { createSender } from './sender.ts'
import { sentLogStore } from './sent-log.store.ts'
import { createSilenceService } from './silence.service.ts'
import { createTransport } from './transport.ts'

const tag = 'alerts'

export function notificationsFeature(
  { core, sim, config }: FeatureContext,
  ports: Ports,
): Feature<ReportPort & { list(): Promise<NotificationChannel[]> }> {
  const { cluster } = ports.monitoring
  const sentLogs = sentLogStore(core)
  const channels = createChannelService(core, sentLogs, cluster)
  const sender = createSender(core, {
    sentLogs,
    cluster,
    transport: createTransport(ports.proxy),
    alerts: knownAlerts(core.store, ports.monitoring, () => ports.peers),
    uiPort: config.listen.port,
    scale: sim ? 0.05 : 1,
  })
  const list = async () => await channels.view(await channels.list())
  return {
    service: {
      list,
      sendReport: async (id, report) => await sender.sendReport(await channels.store.require(id), report),
    },
    restorers: [channelRestorer(channels.store)],
    routes: [
      resourceRoutes(channels, {
        tag,
        item: NotificationChannel,
        create: NotificationChannelCreate,
        update: NotificationChannelUpdate,
        sites: 'open',
      }),
      channelTestRoutes(async id => await sender.test(await channels.store.require(id))),
      resourceRoutes(createSilenceService(core), {
        tag,
        item: Silence,
        create: SilenceCreate,
        update: SilenceUpdate,
        sites: 'open',
      }),
    ],
    background: { notifications: sender },
  }
}
