import { accepted } from '../../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../../core/api/common.schema.ts'
import type { Routes } from '../../../core/api/http.ts'
import { HostVolumeGroups, ReleaseVolumeGroup, VolumeGroupParams } from './volume-group.schema.ts'
import type { VolumeGroupService } from './volume-group.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/volume-groups`: the groups that can contain LVM-thin pools, besides blank disks. */
export const volumeGroupRoutes =
  (service: VolumeGroupService): Routes =>
  api => {
    api.get(
      '/hosts/:id/volume-groups',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listVolumeGroups',
          tags,
          summary: 'List the volume groups of a host that were not created for a pool',
          params: IdParams,
          response: { 200: HostVolumeGroups },
        },
      },
      async request => ({ items: await service.list(request.params.id) }),
    )

    api.post(
      '/hosts/:id/volume-groups/:group/actions/release',
      {
        config: { permission: 'storage:write', audit: 'host.release-volume-group' },
        schema: {
          operationId: 'releaseVolumeGroup',
          tags,
          summary: 'Release a volume group from its previous host',
          params: VolumeGroupParams,
          body: ReleaseVolumeGroup,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, group } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await service.release(id, group, request.body, requestor))
      },
    )
  }
