import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { IdParams, listOf, NamedListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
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

const tags = ['pools']
const PoolList = listOf(Pool)

/** `/pools`: where volumes and images are stored. */
export function poolRoutes({
  pools,
  poolChanges,
  imports,
}: Pick<StorageService, 'pools' | 'poolChanges' | 'imports'>): Routes {
  return api => {
    api.get(
      '/pools',
      {
        schema: {
          operationId: 'listPools',
          tags,
          summary: 'List pools',
          querystring: NamedListQuery,
          response: { 200: PoolList },
        },
        config: { permission: 'storage:read' },
      },
      async request => {
        const others = await fromOtherHosts<Pool>(request, 'pools')
        const own = withSharedPools(await pools.list(), others)
        const isListed = listedFor(request)
        return await paginateAll(own.filter(isListed), others.filter(isListed), request.query, pool =>
          withAllHosts(pool, others),
        )
      },
    )

    api.post(
      '/pools',
      {
        schema: {
          operationId: 'createPool',
          tags,
          summary: 'Create a pool',
          body: PoolCreate,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.create' },
        preValidation: neverStoreSecret,
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, poolId } = await poolChanges.create(request.body, requestor)
        return accepted(reply, task, poolId)
      },
    )

    api.get(
      '/pools/:id',
      {
        schema: { operationId: 'getPool', tags, summary: 'Get a pool', params: IdParams, response: { 200: Pool } },
        config: { permission: 'storage:read' },
      },
      async (request, reply) => {
        reply.header('etag', etagOf(await pools.revisionOf(request.params.id)))
        return await pools.get(request.params.id)
      },
    )

    api.patch(
      '/pools/:id',
      {
        schema: {
          operationId: 'updatePool',
          tags,
          summary: 'Change the name, description, maintenance mode or address of a pool',
          params: IdParams,
          body: PoolUpdate,
          response: { 200: Pool },
        },
        config: { permission: 'storage:write', audit: 'pool.update' },
      },
      async (request, reply) => {
        const { id } = request.params
        const revision = await pools.revisionOf(id)
        requireIfMatch(request, revision)
        reply.header('etag', etagOf((await poolChanges.update(id, request.body, revision)).revision))
        return await pools.get(id)
      },
    )

    api.post(
      '/pools/:id/actions/add-disks',
      {
        schema: {
          operationId: 'addPoolDisks',
          tags,
          summary: 'Add disks to an LVM-thin pool',
          params: IdParams,
          body: PoolDisks,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.add-disks' },
        preValidation: neverStoreSecret,
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await poolChanges.addDisks(id, request.body, requestor), id)
      },
    )

    api.get(
      '/pools/:id/other-volumes',
      {
        schema: {
          operationId: 'listPoolForeignVolumes',
          tags,
          summary: 'List unmanaged logical volumes in the volume group of an LVM-thin pool',
          params: IdParams,
          response: { 200: OtherVolumeList },
        },
        config: { permission: 'storage:read' },
      },
      async request => ({ items: await imports.list(request.params.id) }),
    )

    api.post(
      '/pools/:id/actions/import-volumes',
      {
        schema: {
          operationId: 'importPoolVolumes',
          tags,
          summary: 'Import unmanaged logical volumes into the pool, without copying them',
          params: IdParams,
          body: VolumeImport,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'volume.import' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await imports.run(id, request.body.names, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/recover',
      {
        schema: {
          operationId: 'recoverPool',
          tags,
          summary: 'Recover orphaned volumes and images in a shared pool',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.recover' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await poolChanges.recover(id, requestor), id)
      },
    )

    api.delete(
      '/pools/:id',
      {
        schema: {
          operationId: 'deletePool',
          tags,
          summary: 'Remove an empty pool and erase its disks',
          params: IdParams,
          querystring: PoolRemoval,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.delete' },
      },
      async (request, reply) => {
        const { id } = request.params
        const revision = await pools.revisionOf(id)
        requireIfMatch(request, revision)
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const forget = request.query.forget === 'true'
        const others = forget ? await fromOtherHosts<Pool>(request, 'pools') : []
        const isOnlineElsewhere = others.some(pool => pool.id === id && pool.state.status === 'online')
        return accepted(reply, await poolChanges.remove(id, revision, requestor, { forget, isOnlineElsewhere }), id)
      },
    )
  }
}
