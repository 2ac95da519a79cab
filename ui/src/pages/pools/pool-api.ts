import { api, getTagged } from '../../api/client.ts'
import type { CephCluster, CephHostRemoval, Pool, PoolCreate, PoolUpdate, TaskAccepted } from '../../api/types.ts'

/** The API path of a pool, or of its part on one host. */
const placeOf = (id: string, hostId: string | null) =>
  hostId === null ? `/pools/${id}` : `/hosts/${hostId}/pools/${id}`

/** Changes to pools. All throw `ApiFailure`. */
export const poolApi = {
  create: (body: PoolCreate, idempotencyKey: string) => api<TaskAccepted>('POST', '/pools', { body, idempotencyKey }),
  /** Reads the newest ETag first: the fields do not depend on each other. */
  update: async (id: string, body: PoolUpdate) => {
    const { etag } = await getTagged<Pool>(`/pools/${id}`)
    return api<Pool>('PATCH', `/pools/${id}`, { body, ifMatch: etag })
  },
  /** `hostId` is the host that contains them: any host serves a shared pool, and would look for them in itself. */
  addDisks: ({ id, config }: Pool, hostId: string, disks: readonly string[], passphrase?: string) =>
    api<TaskAccepted>('POST', `${placeOf(id, config.shared ? hostId : null)}/actions/add-disks`, {
      body: { disks, ...(passphrase !== undefined && { passphrase }) },
    }),
  unlock: (id: string, passphrase: string) =>
    api<Pool>('POST', `/pools/${id}/actions/unlock`, { body: { passphrase } }),
  changePassphrase: (id: string, passphrase: string, newPassphrase: string) =>
    api<TaskAccepted>('POST', `/pools/${id}/actions/change-passphrase`, { body: { passphrase, newPassphrase } }),
  setAutomaticUnlock: (id: string, passphrase: string, enabled: boolean) =>
    api<TaskAccepted>('POST', `/pools/${id}/actions/set-automatic-unlock`, { body: { passphrase, enabled } }),
  removeDisk: (id: string, { number, hostId }: Pick<CephCluster['disks'][number], 'number' | 'hostId'>) =>
    api<TaskAccepted>('POST', `${placeOf(id, hostId)}/actions/remove-disk`, { body: { disk: number } }),
  increaseCopies: (id: string, copies: number) =>
    api<TaskAccepted>('POST', `/pools/${id}/actions/increase-copies`, { body: { copies } }),
  /** Of other tools, by their names in LVM. */
  importVolumes: (id: string, names: readonly string[]) =>
    api<TaskAccepted>('POST', `/pools/${id}/actions/import-volumes`, { body: { names } }),
  /** Removes all disks of a host that responds. */
  removeHost: (id: string, hostId: string) =>
    api<TaskAccepted>('POST', `${placeOf(id, hostId)}/actions/remove-all-disks`),
  removeLostHost: (id: string, body: CephHostRemoval) =>
    api<TaskAccepted>('POST', `/pools/${id}/actions/remove-lost-host`, { body }),
  recover: (id: string) => api<TaskAccepted>('POST', `/pools/${id}/actions/recover`),
  /** Releases a volume group of a host that no longer exists. */
  releaseGroup: (hostId: string, group: string) =>
    api<TaskAccepted>('POST', `/hosts/${hostId}/volume-groups/${encodeURIComponent(group)}/actions/release`, {
      body: { confirm: group },
    }),
  /** The same for the pool on a disk. */
  releaseDisk: (hostId: string, disk: string) =>
    api<TaskAccepted>('POST', `/hosts/${hostId}/disks/${encodeURIComponent(disk)}/actions/release`, {
      body: { confirm: disk },
    }),
  /** For an offline pool, this also deletes the records of its content. */
  remove: ({ id, state }: Pool) =>
    api<TaskAccepted>('DELETE', `/pools/${id}`, {
      ifMatch: '*',
      query: { forget: state.status === 'offline' ? 'true' : 'false' },
    }),
}
