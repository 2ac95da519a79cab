import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { Export, ExportList, ExportQuery } from './export.schema.ts'
import type { ExportService } from './export.service.ts'
import { parseRange } from './range.rules.ts'

const tags = ['exports']
const config = { permission: 'volumes:write' } as const

/** `/exports`: copies of VMs and volumes for download. */
export function exportRoutes(exports: ExportService): Routes {
  return api => {
    api.post(
      '/volumes/:id/actions/export',
      {
        schema: {
          operationId: 'exportVolume',
          tags: ['volumes'],
          summary: 'Export a volume as a qcow2 file, for download from `/exports`',
          params: IdParams,
          querystring: ExportQuery,
          response: { 202: TaskAccepted },
        },
        config: { ...config, audit: 'volume.export' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, exportId } = await exports.volume(request.params.id, requestor, request.query.poolId)
        return accepted(reply, task, exportId)
      },
    )

    api.get(
      '/exports',
      { schema: { operationId: 'listExports', tags, summary: 'List exports', response: { 200: ExportList } }, config },
      async request => ({
        items: [...exports.list(), ...(await fromOtherHosts<Export>(request, 'exports'))].filter(listedFor(request)),
      }),
    )

    api.get(
      '/exports/:id',
      {
        schema: {
          operationId: 'getExport',
          tags,
          summary: 'Get an export',
          params: IdParams,
          response: { 200: Export },
        },
        config,
      },
      async request => exports.get(request.params.id),
    )

    api.get(
      '/exports/:id/content',
      {
        // A HEAD request would read the whole file needlessly.
        exposeHeadRoute: false,
        schema: {
          operationId: 'downloadExport',
          tags,
          summary: 'Download an export; `Range` resumes it',
          produces: ['application/octet-stream'],
          params: IdParams,
        },
        config: { ...config, audit: 'export.fetch' },
      },
      async (request, reply) => {
        const { id, fileName, sizeBytes } = exports.get(request.params.id)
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
    )

    api.delete(
      '/exports/:id',
      {
        schema: {
          operationId: 'deleteExport',
          tags,
          summary: 'Delete an export',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { ...config, audit: 'export.delete' },
      },
      async (request, reply) => {
        await exports.remove(request.params.id)
        return reply.code(204).send(null)
      },
    )
  }
}
