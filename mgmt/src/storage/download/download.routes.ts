import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addSettingsRoutes } from '../../core/api/settings.routes.ts'
import { CloudImage } from './cloud-images.schema.ts'
import { DownloadSettings, ImageImport } from './download.schema.ts'
import type { DownloadService } from './download.service.ts'

/** Images that the host downloads directly. */
export function downloadRoutes(downloads: DownloadService): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'images')

    task('POST /images/actions/import', {
      operationId: 'importImage',
      summary: 'Download an image',
      description:
        'The download is listed with the uploads until the image is ready, and continues after a service restart.',
      body: ImageImport,
      permission: 'volumes:write',
      sites: 'open',
      members: 'new',
      audit: 'image.import',
      run: async ({ body, by }) => {
        const { task, imageId } = await downloads.begin(body, by)
        return { task, resourceId: imageId }
      },
    })

    task('POST /uploads/:id/actions/resume', {
      operationId: 'resumeUpload',
      tags: ['uploads'],
      summary: 'Resume a failed download',
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'image.import',
      run: async ({ id, by }) => {
        const { task, imageId } = await downloads.resume(id, by)
        return { task, resourceId: imageId }
      },
    })

    route('GET /cloud-images', {
      operationId: 'listCloudImages',
      summary: 'List well-known cloud images that can be downloaded',
      response: z.strictObject({ items: z.array(CloudImage) }),
      permission: 'storage:read',
      sites: 'open',
      members: 'any',
      run: async () => ({ items: await downloads.catalogue() }),
    })

    const settings = { get: downloads.settings, change: downloads.change }
    addSettingsRoutes(api, settings, {
      path: '/settings/downloads',
      tag: 'settings',
      response: DownloadSettings,
      body: DownloadSettings,
      get: { operationId: 'getDownloadSettings', summary: 'Get the download settings' },
      put: { operationId: 'setDownloadSettings', summary: 'Change the download settings' },
      sites: 'open',
      audit: 'settings.downloads',
    })
  }
}
