import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, ListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ProxmoxBackupImport, ProxmoxBackupList } from './backups.schema.ts'
import type { ProxmoxBackups } from './backups.ts'

const tags = ['vms']

export const proxmoxBackupRoutes =
  (backups: ProxmoxBackups): Routes =>
  api => {
    api.get(
      '/pools/:id/proxmox-backups',
      {
        config: { permission: 'storage:write' },
        schema: {
          operationId: 'listProxmoxBackups',
          tags,
          summary: 'List the newest Proxmox backup of each VM in a pool',
          params: IdParams,
          querystring: ListQuery,
          response: { 200: ProxmoxBackupList },
        },
      },
      request => backups.list(request.params.id, request.query, requestorOf(request)),
    )

    api.post(
      '/vms/actions/import-proxmox-backups',
      {
        config: { permission: 'storage:write', audit: 'vm.import-backups' },
        schema: {
          operationId: 'importProxmoxBackups',
          tags,
          summary: 'Create VMs from the Proxmox backups in a pool, one after another',
          description:
            'They keep their MAC addresses and UUIDs. A failure stops only its VM, and imported VMs are skipped.',
          body: ProxmoxBackupImport,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await backups.import(request.body, requestorOf(request))),
    )
  }
