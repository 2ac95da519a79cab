import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { OutdatedDiskUse, PoolDiskReplacement } from './mirror.schema.ts'
import type { PoolMirrorService } from './mirror.service.ts'

/** `/pools/{id}/actions`: the disks of mirrored pools. */
export const poolMirrorRoutes =
  (mirrors: PoolMirrorService): Routes =>
  api => {
    const { task } = operationsOf(api, 'pools')

    task('POST /pools/:id/actions/replace-disk', {
      operationId: 'replacePoolDisk',
      summary: 'Rebuild a degraded mirror of a pool onto a disk',
      body: PoolDiskReplacement,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.replace-disk',
      about: 'id',
      run: ({ id, body, by }) => mirrors.replaceDisk(id, body.disk, by),
    })

    task('POST /pools/:id/actions/use-outdated-disk', {
      operationId: 'useOutdatedPoolDisk',
      summary: 'Start a mirrored pool from a disk that lacks its latest writes',
      body: OutdatedDiskUse,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.use-outdated-disk',
      about: 'id',
      run: ({ id, body, by }) => mirrors.useOutdatedDisk(id, body.acceptLoss === true, by),
    })
  }
