import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ClusterIscsi, ConnectTarget } from './iscsi.schema.ts'
import type { SharedTargets } from './shared.service.ts'

const tags = ['cluster']
const by = (request: { principal?: { name: string } | undefined }) => ({ name: request.principal?.name ?? 'unknown' })

/** `/cluster/iscsi`: targets that all hosts are connected to, including those that join later. */
export const sharedTargetRoutes =
  (service: SharedTargets): Routes =>
  api => {
    api.get(
      '/cluster/iscsi',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getClusterIscsi',
          tags,
          summary: 'Get the initiator names of all hosts, and the targets that all of them are connected to',
          response: { 200: ClusterIscsi },
        },
      },
      async () => await service.get(),
    )

    api.post(
      '/cluster/iscsi/targets',
      {
        config: { permission: 'settings:write', audit: 'cluster.connect-iscsi', servedBy: 'compute' },
        schema: {
          operationId: 'addClusterIscsiTarget',
          tags,
          summary: 'Connect all hosts to an iSCSI target, including those that join the cluster later',
          body: ConnectTarget,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, task } = await service.connect(request.body, by(request))
        return accepted(reply, task, id)
      },
    )

    api.delete(
      '/cluster/iscsi/targets/:id',
      {
        config: { permission: 'settings:write', audit: 'cluster.disconnect-iscsi' },
        schema: {
          operationId: 'removeClusterIscsiTarget',
          tags,
          summary: 'Disconnect all hosts from an iSCSI target whose disks are not in use',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await service.disconnect(request.params.id, by(request))),
    )
  }
