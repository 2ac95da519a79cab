import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { Id, IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ConnectTarget, DisconnectCheck, DiscoverTargets, FoundTargets, HostIscsi } from './iscsi.schema.ts'
import type { IscsiService } from './iscsi.service.ts'

const tags = ['hosts']
const TargetParams = z.strictObject({ id: Id, targetId: Id })
const by = (request: { principal?: { name: string } | undefined }) => ({ name: request.principal?.name ?? 'unknown' })

/** `/hosts/{id}/iscsi`: disks of storage systems that a host is connected to. */
export const iscsiRoutes =
  (service: IscsiService): Routes =>
  api => {
    api.get(
      '/hosts/:id/iscsi',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostIscsi',
          tags,
          summary: 'Get the iSCSI targets of a host',
          params: IdParams,
          response: { 200: HostIscsi },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.post(
      '/hosts/:id/iscsi/actions/discover',
      {
        config: { permission: 'settings:write', audit: 'host.discover-iscsi', idempotent: false },
        schema: {
          operationId: 'discoverHostIscsiTargets',
          tags,
          summary: 'List the targets that a storage system offers a host',
          params: IdParams,
          body: DiscoverTargets,
          response: { 200: FoundTargets },
        },
      },
      async request => await service.discover(request.params.id, request.body),
    )

    api.post(
      '/hosts/:id/iscsi/actions/rescan',
      {
        config: { permission: 'settings:write', audit: 'host.rescan-iscsi' },
        schema: {
          operationId: 'rescanHostIscsi',
          tags,
          summary: 'Rescan the iSCSI targets of a host for new disks and sizes',
          params: IdParams,
          response: { 200: HostIscsi },
        },
      },
      async request => await service.rescan(request.params.id),
    )

    api.post(
      '/hosts/:id/iscsi/targets',
      {
        config: { permission: 'settings:write', audit: 'host.connect-iscsi' },
        schema: {
          operationId: 'addHostIscsiTarget',
          tags,
          summary: 'Connect a host to an iSCSI target, or add a path to it',
          params: IdParams,
          body: ConnectTarget,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, task } = await service.connect(request.params.id, request.body, by(request))
        return accepted(reply, task, id)
      },
    )

    api.get(
      '/hosts/:id/iscsi/targets/:targetId/disconnect-check',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'checkHostIscsiTargetRemoval',
          tags,
          summary: 'Check whether a host can be disconnected from an iSCSI target',
          params: TargetParams,
          response: { 200: DisconnectCheck },
        },
      },
      async ({ params }) => ({ reason: (await service.whyInUse(params.id, params.targetId)) ?? null }),
    )

    api.delete(
      '/hosts/:id/iscsi/targets/:targetId',
      {
        config: { permission: 'settings:write', audit: 'host.disconnect-iscsi' },
        schema: {
          operationId: 'removeHostIscsiTarget',
          tags,
          summary: 'Disconnect a host from an iSCSI target whose disks are not in use',
          params: TargetParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, targetId } = request.params
        return accepted(reply, await service.disconnect(id, targetId, by(request)))
      },
    )
  }
