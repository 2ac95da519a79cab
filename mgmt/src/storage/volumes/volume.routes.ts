import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { isDryRun, TASK_DELETION_PREVIEW } from '../../core/http/dry-run.ts'
import { Volume, VolumeClone, VolumeCreate, VolumeList, VolumeListQuery, VolumeUpdate } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'

/** `/volumes`: the disks of VMs. */
export function volumeRoutes({ volumes, clones }: Pick<StorageService, 'volumes' | 'clones'>): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'volumes')

    route('GET /volumes', {
      operationId: 'listVolumes',
      summary: 'List volumes',
      query: VolumeListQuery,
      response: VolumeList,
      permission: 'storage:read',
      sites: 'open',
      members: 'any',
      shows: 'volumes',
      run: async ({ query, request }) => {
        const { poolId, attached } = query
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
          query,
          volumes.view,
        )
      },
    })

    task('POST /volumes', {
      operationId: 'createVolume',
      summary: 'Create a volume, empty or as a copy of a disk image',
      body: VolumeCreate,
      permission: 'volumes:write',
      sites: 'open',
      members: 'new',
      audit: 'volume.create',
      run: async ({ body, by }) => {
        const { task, volumeId } = await volumes.create(body, by)
        return { task, resourceId: volumeId }
      },
    })

    route('GET /volumes/:id', {
      operationId: 'getVolume',
      summary: 'Get a volume',
      response: Volume,
      sets: ['ETag'],
      permission: 'storage:read',
      sites: 'open',
      members: 'resource',
      shows: 'volumes',
      run: async ({ id, etag }) => {
        const record = await volumes.get(id)
        etag(record.revision)
        return await volumes.view(record)
      },
    })

    route('PATCH /volumes/:id', {
      operationId: 'updateVolume',
      summary: 'Rename, describe or expand a volume',
      body: VolumeUpdate,
      response: Volume,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      shows: 'volumes',
      audit: 'volume.update',
      run: async ({ id, body, ifMatch, etag }) => {
        const { revision } = await volumes.get(id)
        ifMatch(revision)
        const record = await volumes.update(id, body, revision)
        etag(record.revision)
        return await volumes.view(record)
      },
    })

    task('POST /volumes/:id/actions/clone', {
      operationId: 'cloneVolume',
      summary: 'Clone a volume, even while its VM is running',
      body: VolumeClone,
      permission: 'volumes:write',
      sites: 'open',
      members: 'container',
      audit: 'volume.clone',
      run: async ({ id, body, by }) => {
        const { task, volumeId } = await clones.clone(id, body, by)
        return { task, resourceId: volumeId }
      },
    })

    route('DELETE /volumes/:id', {
      operationId: 'deleteVolume',
      summary: 'Delete a volume',
      ...TASK_DELETION_PREVIEW,
      ifMatch: 'required',
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'volume.delete',
      run: async ({ id, by, ifMatch, request, reply }) => {
        const { revision } = await volumes.get(id)
        ifMatch(revision)
        if (!isDryRun(request)) return accepted(reply, await volumes.remove(id, revision, by), id)
        await volumes.checkRemoval(id)
        return reply.code(204).send()
      },
    })
  }
}
