import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addSettingsRoutes } from '../../core/api/settings.routes.ts'
import type { FeedInstaller } from './feed.install.ts'
import { FeedInstallRequest, UpdateFeed, UpdateFeedSettings } from './feed.schema.ts'
import type { FeedService } from './feed.service.ts'

export function feedRoutes(feed: FeedService, install: FeedInstaller): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'updates')

    const settings = { get: feed.settings, change: feed.change }
    addSettingsRoutes(api, settings, {
      path: '/settings/update-feed',
      tag: 'settings',
      response: UpdateFeedSettings,
      body: UpdateFeedSettings,
      get: { operationId: 'getUpdateFeedSettings', summary: 'Get the feed that hosts check for new versions' },
      put: { operationId: 'setUpdateFeedSettings', summary: 'Change the feed that hosts check for new versions' },
      sites: 'open',
      audit: 'settings.update-feed',
    })

    route('GET /cluster/update-feed', {
      operationId: 'getUpdateFeed',
      summary: 'Get the status of the update feed, and the version that is available',
      response: UpdateFeed,
      permission: 'settings:read',
      sites: 'open',
      run: () => feed.get(),
    })

    route('POST /cluster/update-feed/actions/check', {
      operationId: 'checkUpdateFeed',
      summary: 'Check for new versions now',
      response: UpdateFeed,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update-feed.check',
      run: () => feed.check(),
    })

    task('POST /cluster/update-feed/actions/install', {
      operationId: 'installFromUpdateFeed',
      summary: 'Download a version of the update feed, and update all hosts to it',
      description:
        'In a cluster, the task ends when the rolling update has started. A standalone host installs the version, and runs it after its next restart.',
      body: FeedInstallRequest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update-feed.install',
      run: ({ body, by }) => install(body, by),
    })
  }
}
