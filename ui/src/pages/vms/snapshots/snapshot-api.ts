import type { SnapshotCreate, SnapshotRevert, SnapshotUpdate } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'

/** Changes to the snapshots of a VM. All throw `ApiFailure`. */
export const snapshotApi = {
  take: (vmId: string, body: SnapshotCreate) => api('POST', '/vms/{id}/snapshots', { params: { id: vmId }, body }),
  update: (vmId: string, id: string, body: SnapshotUpdate) =>
    api('PATCH', '/vms/{id}/snapshots/{snapshotId}', { params: { id: vmId, snapshotId: id }, body }),
  revert: (vmId: string, id: string, body: SnapshotRevert) =>
    api('POST', '/vms/{id}/snapshots/{snapshotId}/actions/revert', { params: { id: vmId, snapshotId: id }, body }),
  delete: (vmId: string, id: string) =>
    api('DELETE', '/vms/{id}/snapshots/{snapshotId}', { params: { id: vmId, snapshotId: id } }),
}
