import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ClusterIscsi, ConnectTarget } from './iscsi.schema.ts'
import type { SharedTargets } from './shared.service.ts'

/** `/cluster/iscsi`: targets that all hosts are connected to, including those that join later. */
export const sharedTargetRoutes =
  (service: SharedTargets): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    route('GET /cluster/iscsi', {
      operationId: 'getClusterIscsi',
      summary: 'Get the initiator names of all hosts, and the targets that all of them are connected to',
      response: ClusterIscsi,
      permission: 'hosts:read',
      sites: 'open',
      run: () => service.get(),
    })

    task('POST /cluster/iscsi/targets', {
      operationId: 'addClusterIscsiTarget',
      summary: 'Connect all hosts to an iSCSI target, including those that join the cluster later',
      body: ConnectTarget,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.connect-iscsi',
      servedBy: 'compute',
      run: async ({ body, by }) => {
        const { id, task } = await service.connect(body, by)
        return { task, resourceId: id }
      },
    })

    task('DELETE /cluster/iscsi/targets/:id', {
      operationId: 'removeClusterIscsiTarget',
      summary: 'Disconnect all hosts from an iSCSI target whose disks are not in use',
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.disconnect-iscsi',
      run: ({ id, by }) => service.disconnect(id, by),
    })
  }
