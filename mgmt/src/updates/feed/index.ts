import { dirname, join } from 'node:path'
import { ifSaved, NEVER_SAVED, systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { readText } from '../../system/files/files.ts'
import { feedInstaller } from './feed.install.ts'
import { feedReader } from './feed.reader.ts'
import { feedRoutes } from './feed.routes.ts'
import { FeedUrl, UpdateFeedSettings } from './feed.schema.ts'
import { createFeedService, type FeedService } from './feed.service.ts'

export async function updateFeedFeature({ core, config }: FeatureContext, ports: Ports): Promise<Feature<FeedService>> {
  const defaultUrl = FeedUrl.safeParse(await readText(join(dirname(config.updateKeyFile), 'feed-url'))).data ?? null
  const reader = feedReader(join(config.stateDir, 'update-feed.json'), () => ports.updates)
  const service = createFeedService(core, ports, reader, defaultUrl)
  return {
    service,
    routes: [feedRoutes(service, feedInstaller(core, ports, service))],
    background: { 'update feed': service },
    systemSettings: [
      systemSetting({
        key: 'update-feed',
        title: 'Update feed',
        scope: 'installation',
        schema: UpdateFeedSettings,
        read: () => service.settings().then(ifSaved),
        write: saved => service.change(saved, NEVER_SAVED),
      }),
    ],
  }
}
