import type { SnapshotCreate, SnapshotUpdate } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'

/** Changes to the snapshots of a VM. All throw `ApiFailure`. */
export const snapshotApi = {
  take: (vmId: string, body: SnapshotCreate) => api('POST', '/vms/{id}/snapshots', { params: { id: vmId }, body }),
  update: (vmId: string, id: string, body: SnapshotUpdate) =>
    api('PATCH', '/vms/{id}/snapshots/{snapshotId}', { params: { id: vmId, snapshotId: id }, body }),
  /** `saveAs` is the name of a snapshot that is taken of the current state first. */
  revert: (vmId: string, id: string, saveAs: string | undefined) =>
    api('POST', '/vms/{id}/snapshots/{snapshotId}/actions/revert', {
      params: { id: vmId, snapshotId: id },
      body: saveAs === undefined ? {} : { saveAs },
    }),
  delete: (vmId: string, id: string) =>
    api('DELETE', '/vms/{id}/snapshots/{snapshotId}', { params: { id: vmId, snapshotId: id } }),
}
