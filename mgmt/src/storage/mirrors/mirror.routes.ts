import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { OutdatedDiskUse, PoolDiskReplacement } from './mirror.schema.ts'
import type { PoolMirrorService } from './mirror.service.ts'

const tags = ['pools']

/** `/pools/{id}/actions`: the disks of mirrored pools. */
export const poolMirrorRoutes =
  (mirrors: PoolMirrorService): Routes =>
  api => {
    api.post(
      '/pools/:id/actions/replace-disk',
      {
        schema: {
          operationId: 'replacePoolDisk',
          tags,
          summary: 'Rebuild a degraded mirror of a pool onto a disk',
          params: IdParams,
          body: PoolDiskReplacement,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.replace-disk' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await mirrors.replaceDisk(id, request.body.disk, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/use-outdated-disk',
      {
        schema: {
          operationId: 'useOutdatedPoolDisk',
          tags,
          summary: 'Start a mirrored pool from a disk that lacks its latest writes',
          params: IdParams,
          body: OutdatedDiskUse,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.use-outdated-disk' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await mirrors.useOutdatedDisk(id, request.body.acceptLoss === true, requestor), id)
      },
    )
  }
