import { ListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ProxmoxBackupImport, ProxmoxBackupList } from './backups.schema.ts'
import type { ProxmoxBackups } from './backups.ts'

export const proxmoxBackupRoutes =
  (backups: ProxmoxBackups): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'vms')

    route('GET /pools/:id/proxmox-backups', {
      operationId: 'listProxmoxBackups',
      summary: 'List the newest Proxmox backup of each VM in a pool',
      query: ListQuery,
      response: ProxmoxBackupList,
      permission: 'storage:write',
      sites: 'open',
      run: ({ id, query, by }) => backups.list(id, query, by),
    })

    task('POST /vms/actions/import-proxmox-backups', {
      operationId: 'importProxmoxBackups',
      summary: 'Create VMs from the Proxmox backups in a pool, one after another',
      description:
        'They keep their MAC addresses and UUIDs. A failure stops only its VM, and imported VMs are skipped.',
      body: ProxmoxBackupImport,
      permission: 'storage:write',
      sites: 'open',
      audit: 'vm.import-backups',
      run: ({ body, by }) => backups.import(body, by),
    })
  }
