import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { DryRunQuery, listOf, NamedListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { isDryRun, TASK_DELETION_PREVIEW } from '../../core/http/dry-run.ts'
import { neverStoreSecret } from '../encryption/encryption.routes.ts'
import {
  OtherVolumeList,
  Pool,
  PoolCreate,
  PoolDisks,
  PoolRemoval,
  PoolUpdate,
  VolumeImport,
} from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { withAllHosts, withSharedPools } from './pool.hosts.rules.ts'

const PoolList = listOf(Pool)

/** `/pools`: where volumes and images are stored. */
export function poolRoutes({
  pools,
  poolChanges,
  imports,
}: Pick<StorageService, 'pools' | 'poolChanges' | 'imports'>): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'pools')

    route('GET /pools', {
      operationId: 'listPools',
      summary: 'List pools',
      query: NamedListQuery,
      response: PoolList,
      permission: 'storage:read',
      sites: 'open',
      members: 'any',
      shows: 'pools',
      run: async ({ query, request }) => {
        const others = await fromOtherHosts<Pool>(request, 'pools')
        const own = withSharedPools(await pools.list(), others)
        const isListed = listedFor(request)
        return await paginateAll(own.filter(isListed), others.filter(isListed), query, pool =>
          withAllHosts(pool, others),
        )
      },
    })

    task('POST /pools', {
      operationId: 'createPool',
      summary: 'Create a pool',
      body: PoolCreate,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.create',
      preValidation: neverStoreSecret,
      run: async ({ body, by }) => {
        const { task, poolId } = await poolChanges.create(body, by)
        return { task, resourceId: poolId }
      },
    })

    route('GET /pools/:id', {
      operationId: 'getPool',
      summary: 'Get a pool',
      response: Pool,
      sets: ['ETag'],
      permission: 'storage:read',
      sites: 'open',
      members: 'visible',
      shows: 'pools',
      run: async ({ id, etag, request }) => {
        etag(await pools.revisionOf(id))
        const pool = await pools.get(id)
        return pool.state.hosts === undefined ? pool : withAllHosts(pool, await fromOtherHosts<Pool>(request, 'pools'))
      },
    })

    route('PATCH /pools/:id', {
      operationId: 'updatePool',
      summary: 'Change the name, description, maintenance mode or address of a pool',
      body: PoolUpdate,
      response: Pool,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.update',
      run: async ({ id, body, ifMatch, etag }) => {
        const revision = await pools.revisionOf(id)
        ifMatch(revision)
        etag((await poolChanges.update(id, body, revision)).revision)
        return await pools.get(id)
      },
    })

    task('POST /pools/:id/actions/add-disks', {
      operationId: 'addPoolDisks',
      summary: 'Add disks to an LVM-thin pool',
      body: PoolDisks,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.add-disks',
      preValidation: neverStoreSecret,
      about: 'id',
      run: ({ id, body, by }) => poolChanges.addDisks(id, body, by),
    })

    route('GET /pools/:id/other-volumes', {
      operationId: 'listPoolForeignVolumes',
      summary: 'List unmanaged logical volumes in the volume group of an LVM-thin pool',
      response: OtherVolumeList,
      permission: 'storage:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await imports.list(id) }),
    })

    task('POST /pools/:id/actions/import-volumes', {
      operationId: 'importPoolVolumes',
      summary: 'Import unmanaged logical volumes into the pool, without copying them',
      body: VolumeImport,
      permission: 'storage:write',
      sites: 'open',
      audit: 'volume.import',
      about: 'id',
      run: ({ id, body, by }) => imports.run(id, body.names, by),
    })

    task('POST /pools/:id/actions/recover', {
      operationId: 'recoverPool',
      summary: 'Recover orphaned volumes and images in a shared pool',
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.recover',
      about: 'id',
      run: ({ id, by }) => poolChanges.recover(id, by),
    })

    route('DELETE /pools/:id', {
      operationId: 'deletePool',
      summary: 'Remove an empty pool and erase its disks',
      ...TASK_DELETION_PREVIEW,
      query: PoolRemoval.extend(DryRunQuery.shape),
      ifMatch: 'required',
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.delete',
      run: async ({ id, query, by, ifMatch, request, reply }) => {
        const revision = await pools.revisionOf(id)
        ifMatch(revision)
        const forget = query.forget === 'true'
        const others = forget ? await fromOtherHosts<Pool>(request, 'pools') : []
        const isOnlineElsewhere = others.some(pool => pool.id === id && pool.state.status === 'online')
        const options = { forget, isOnlineElsewhere }
        if (!isDryRun(request)) return accepted(reply, await poolChanges.remove(id, revision, by, options), id)
        await poolChanges.checkRemoval(id, revision, options)
        return reply.code(204).send()
      },
    })
  }
}
