import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ConnectTarget, DisconnectCheck, DiscoverTargets, FoundTargets, HostIscsi } from './iscsi.schema.ts'
import type { IscsiService } from './iscsi.service.ts'

const TargetParams = z.strictObject({ id: Id, targetId: Id })

/** `/hosts/{id}/iscsi`: disks of storage systems that a host is connected to. */
export const iscsiRoutes =
  (service: IscsiService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/iscsi', {
      operationId: 'getHostIscsi',
      summary: 'Get the iSCSI targets of a host',
      response: HostIscsi,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    route('POST /hosts/:id/iscsi/actions/discover', {
      operationId: 'discoverHostIscsiTargets',
      summary: 'List the targets that a storage system offers a host',
      body: DiscoverTargets,
      response: FoundTargets,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.discover-iscsi',
      idempotent: false,
      run: ({ id, body }) => service.discover(id, body),
    })

    route('POST /hosts/:id/iscsi/actions/rescan', {
      operationId: 'rescanHostIscsi',
      summary: 'Rescan the iSCSI targets of a host for new disks and sizes',
      response: HostIscsi,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.rescan-iscsi',
      run: ({ id }) => service.rescan(id),
    })

    task('POST /hosts/:id/iscsi/targets', {
      operationId: 'addHostIscsiTarget',
      summary: 'Connect a host to an iSCSI target, or add a path to it',
      body: ConnectTarget,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.connect-iscsi',
      run: async ({ params, body, by }) => {
        const { id, task } = await service.connect(params.id, body, by)
        return { task, resourceId: id }
      },
    })

    route('GET /hosts/:id/iscsi/targets/:targetId/disconnect-check', {
      operationId: 'checkHostIscsiTargetRemoval',
      summary: 'Check whether a host can be disconnected from an iSCSI target',
      params: TargetParams,
      response: DisconnectCheck,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, targetId }) => ({ reason: (await service.whyInUse(id, targetId)) ?? null }),
    })

    task('DELETE /hosts/:id/iscsi/targets/:targetId', {
      operationId: 'removeHostIscsiTarget',
      summary: 'Disconnect a host from an iSCSI target whose disks are not in use',
      params: TargetParams,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.disconnect-iscsi',
      run: ({ id, targetId, by }) => service.disconnect(id, targetId, by),
    })
  }
