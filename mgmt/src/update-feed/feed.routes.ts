import { accepted } from '../core/api/accepted.ts'
import { TaskAccepted } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { addSettingsRoutes } from '../core/api/settings.routes.ts'
import type { FeedInstaller } from './feed.install.ts'
import { FeedInstallRequest, UpdateFeed, UpdateFeedSettings } from './feed.schema.ts'
import type { FeedService } from './feed.service.ts'

const tags = ['updates']

export function feedRoutes(feed: FeedService, install: FeedInstaller): Routes {
  return api => {
    const settings = { get: feed.settings, change: feed.change }
    addSettingsRoutes(api, settings, {
      path: '/settings/update-feed',
      tags: ['settings'],
      response: UpdateFeedSettings,
      body: UpdateFeedSettings,
      get: { operationId: 'getUpdateFeedSettings', summary: 'Get the feed that hosts check for new versions' },
      put: { operationId: 'setUpdateFeedSettings', summary: 'Change the feed that hosts check for new versions' },
      audit: 'settings.update-feed',
    })

    api.get(
      '/cluster/update-feed',
      {
        schema: {
          operationId: 'getUpdateFeed',
          tags,
          summary: 'Get the status of the update feed, and the version that is available',
          response: { 200: UpdateFeed },
        },
        config: { permission: 'settings:read' },
      },
      async () => await feed.get(),
    )

    api.post(
      '/cluster/update-feed/actions/check',
      {
        schema: {
          operationId: 'checkUpdateFeed',
          tags,
          summary: 'Check for new versions now',
          response: { 200: UpdateFeed },
        },
        config: { permission: 'settings:write', audit: 'update-feed.check' },
      },
      async () => await feed.check(),
    )

    api.post(
      '/cluster/update-feed/actions/install',
      {
        schema: {
          operationId: 'installFromUpdateFeed',
          tags,
          summary: 'Download a version of the update feed, and update all hosts to it',
          description:
            'In a cluster, the task ends when the rolling update has started. A standalone host installs the version, and runs it after its next restart.',
          body: FeedInstallRequest,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'settings:write', audit: 'update-feed.install' },
      },
      async (request, reply) =>
        accepted(reply, await install(request.body, { name: request.principal?.name ?? 'unknown' })),
    )
  }
}
