import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { HostVolumeGroups, ReleaseVolumeGroup, VolumeGroupParams } from './volume-group.schema.ts'
import type { VolumeGroupService } from './volume-group.service.ts'

/** `/hosts/{id}/volume-groups`: the groups that can contain LVM-thin pools, besides blank disks. */
export const volumeGroupRoutes =
  (service: VolumeGroupService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/volume-groups', {
      operationId: 'listVolumeGroups',
      summary: 'List the volume groups of a host that were not created for a pool',
      response: HostVolumeGroups,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await service.list(id) }),
    })

    task('POST /hosts/:id/volume-groups/:group/actions/release', {
      operationId: 'releaseVolumeGroup',
      summary: 'Release a volume group from its previous host',
      params: VolumeGroupParams,
      body: ReleaseVolumeGroup,
      permission: 'storage:write',
      sites: 'open',
      audit: 'host.release-volume-group',
      run: ({ id, group, body, by }) => service.release(id, group, body, by),
    })
  }
