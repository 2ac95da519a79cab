import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { Volume, VolumeClone, VolumeCreate, VolumeList, VolumeListQuery, VolumeUpdate } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'

const tags = ['volumes']

/** `/volumes`: the disks of VMs. */
export function volumeRoutes({ volumes, clones }: Pick<StorageService, 'volumes' | 'clones'>): Routes {
  return api => {
    api.get(
      '/volumes',
      {
        schema: {
          operationId: 'listVolumes',
          tags,
          summary: 'List volumes',
          querystring: VolumeListQuery,
          response: { 200: VolumeList },
        },
        config: { permission: 'storage:read' },
      },
      async request => {
        const { poolId, attached } = request.query
        const filter = { poolId, attached: attached === undefined ? undefined : attached === 'true' }
        const others = (await fromOtherHosts<Volume>(request, 'volumes')).filter(
          ({ config, state }) =>
            (poolId === undefined || config.poolId === poolId) &&
            (filter.attached === undefined || (state.attachedTo !== null) === filter.attached),
        )
        const isListed = listedFor(request)
        return await paginateAll(
          (await volumes.list(filter)).filter(isListed),
          others.filter(isListed),
          request.query,
          volumes.view,
        )
      },
    )

    api.post(
      '/volumes',
      {
        schema: {
          operationId: 'createVolume',
          tags,
          summary: 'Create a volume, empty or as a copy of a disk image',
          body: VolumeCreate,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'volume.create' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, volumeId } = await volumes.create(request.body, requestor)
        return accepted(reply, task, volumeId)
      },
    )

    api.get(
      '/volumes/:id',
      {
        schema: {
          operationId: 'getVolume',
          tags,
          summary: 'Get a volume',
          params: IdParams,
          response: { 200: Volume },
        },
        config: { permission: 'storage:read' },
      },
      async (request, reply) => {
        const record = await volumes.get(request.params.id)
        reply.header('etag', etagOf(record.revision))
        return await volumes.view(record)
      },
    )

    api.patch(
      '/volumes/:id',
      {
        schema: {
          operationId: 'updateVolume',
          tags,
          summary: 'Rename, describe or expand a volume',
          params: IdParams,
          body: VolumeUpdate,
          response: { 200: Volume },
        },
        config: { permission: 'volumes:write', audit: 'volume.update' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await volumes.get(id)
        requireIfMatch(request, revision)
        const record = await volumes.update(id, request.body, revision)
        reply.header('etag', etagOf(record.revision))
        return await volumes.view(record)
      },
    )

    api.post(
      '/volumes/:id/actions/clone',
      {
        schema: {
          operationId: 'cloneVolume',
          tags,
          summary: 'Clone a volume, even while its VM is running',
          params: IdParams,
          body: VolumeClone,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'volume.clone' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, volumeId } = await clones.clone(request.params.id, request.body, requestor)
        return accepted(reply, task, volumeId)
      },
    )

    api.delete(
      '/volumes/:id',
      {
        schema: {
          operationId: 'deleteVolume',
          tags,
          summary: 'Delete a volume',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'volume.delete' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await volumes.get(id)
        requireIfMatch(request, revision)
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await volumes.remove(id, revision, requestor), id)
      },
    )
  }
}
