import type {
  Snapshot,
  SnapshotCreate,
  SnapshotRevert,
  SnapshotUpdate,
  TaskAccepted,
} from '../../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../../api/client.ts'
import { taggedEntry } from '../../../api/current.ts'

/** Changes to the snapshots of a VM. All throw `ApiFailure`. */
export const snapshotApi = {
  take: (vmId: string, body: SnapshotCreate) => api('POST', '/vms/{id}/snapshots', { params: { id: vmId }, body }),
  async read(vmId: string, snapshot: Snapshot) {
    const list = await getTagged('/vms/{id}/snapshots', { params: { id: vmId }, query: { limit: 1000 } })
    return taggedEntry(list, list.items, snapshot)
  },
  update: (vmId: string, id: string, body: SnapshotUpdate, ifMatch: string) =>
    api('PATCH', '/vms/{id}/snapshots/{snapshotId}', { params: { id: vmId, snapshotId: id }, body, ifMatch }),
  revert: (vmId: string, id: string, body: SnapshotRevert) =>
    api('POST', '/vms/{id}/snapshots/{snapshotId}/actions/revert', { params: { id: vmId, snapshotId: id }, body }),
  delete: (vmId: string, id: string, dryRun?: 'true') =>
    api('DELETE', '/vms/{id}/snapshots/{snapshotId}', {
      params: { id: vmId, snapshotId: id },
      query: { dryRun },
    }) as Promise<TaskAccepted>,
}
