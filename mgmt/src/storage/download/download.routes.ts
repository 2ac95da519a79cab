import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { addSettingsRoutes } from '../../core/api/settings.routes.ts'
import { CloudImage } from './cloud-images.schema.ts'
import { DownloadSettings, ImageImport } from './download.schema.ts'
import type { DownloadService } from './download.service.ts'

const tags = ['images']

/** Images that the host downloads directly. */
export function downloadRoutes(downloads: DownloadService): Routes {
  return api => {
    api.post(
      '/images/actions/import',
      {
        schema: {
          operationId: 'importImage',
          tags,
          summary: 'Download an image',
          description:
            'The download is listed with the uploads until the image is ready, and continues after a service restart.',
          body: ImageImport,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'image.import' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, imageId } = await downloads.begin(request.body, requestor)
        return accepted(reply, task, imageId)
      },
    )

    api.post(
      '/uploads/:id/actions/resume',
      {
        schema: {
          operationId: 'resumeUpload',
          tags: ['uploads'],
          summary: 'Resume a failed download',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'image.import' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, imageId } = await downloads.resume(request.params.id, requestor)
        return accepted(reply, task, imageId)
      },
    )

    api.get(
      '/cloud-images',
      {
        schema: {
          operationId: 'listCloudImages',
          tags,
          summary: 'List well-known cloud images that can be downloaded',
          response: { 200: z.strictObject({ items: z.array(CloudImage) }) },
        },
        config: { permission: 'storage:read' },
      },
      async () => ({ items: await downloads.catalogue() }),
    )

    const settings = { get: downloads.settings, change: downloads.change }
    addSettingsRoutes(api, settings, {
      path: '/settings/downloads',
      tags: ['settings'],
      response: DownloadSettings,
      body: DownloadSettings,
      get: { operationId: 'getDownloadSettings', summary: 'Get the download settings' },
      put: { operationId: 'setDownloadSettings', summary: 'Change the download settings' },
      audit: 'settings.downloads',
    })
  }
}
