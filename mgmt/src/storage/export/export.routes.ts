import { listedFor } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { Export, ExportList, ExportQuery } from './export.schema.ts'
import type { ExportService } from './export.service.ts'
import { parseRange } from './range.rules.ts'

const config = { permission: 'volumes:write' } as const

/** `/exports`: copies of VMs and volumes for download. */
export function exportRoutes(exports: ExportService): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'exports')

    task('POST /volumes/:id/actions/export', {
      operationId: 'exportVolume',
      tags: ['volumes'],
      summary: 'Export a volume as a qcow2 file, for download from `/exports`',
      query: ExportQuery,
      ...config,
      sites: 'open',
      members: 'resource',
      audit: 'volume.export',
      run: async ({ id, query, by }) => {
        const { task, exportId } = await exports.volume(id, by, query.poolId)
        return { task, resourceId: exportId }
      },
    })

    route('GET /exports', {
      operationId: 'listExports',
      summary: 'List exports',
      response: ExportList,
      ...config,
      sites: 'open',
      members: 'any',
      shows: 'exports',
      run: async ({ request }) => ({
        items: [...exports.list(), ...(await fromOtherHosts<Export>(request, 'exports'))].filter(listedFor(request)),
      }),
    })

    route('GET /exports/:id', {
      operationId: 'getExport',
      summary: 'Get an export',
      response: Export,
      ...config,
      sites: 'open',
      members: 'export',
      run: ({ id }) => exports.get(id),
    })

    route('GET /exports/:id/content', {
      operationId: 'downloadExport',
      summary: 'Download an export; `Range` resumes it',
      produces: ['application/octet-stream'],
      sets: ['ETag', 'Content-Disposition', 'Accept-Ranges', 'Content-Range'],
      ...config,
      sites: 'open',
      members: 'export',
      audit: 'export.fetch',
      // A HEAD request would read the whole file needlessly.
      exposeHeadRoute: false,
      run: ({ params, request, reply }) => {
        const { id, fileName, sizeBytes } = exports.get(params.id)
        const range = parseRange(request.headers.range, sizeBytes)
        reply.header('accept-ranges', 'bytes').header('etag', `"${id}"`)
        if (range === 'outside') return reply.code(416).header('content-range', `bytes */${sizeBytes}`).send('')
        const { first, last } = range ?? { first: 0, last: sizeBytes - 1 }
        if (range !== undefined) reply.code(206).header('content-range', `bytes ${first}-${last}/${sizeBytes}`)
        return reply
          .header('content-type', 'application/octet-stream')
          .header('content-length', String(last - first + 1))
          .header('content-disposition', `attachment; filename="${fileName}"`)
          .send(exports.read(id, { first, last }))
      },
    })

    route('DELETE /exports/:id', {
      operationId: 'deleteExport',
      summary: 'Delete an export',
      ...config,
      sites: 'open',
      members: 'export',
      audit: 'export.delete',
      run: ({ id }) => exports.remove(id),
    })
  }
}
