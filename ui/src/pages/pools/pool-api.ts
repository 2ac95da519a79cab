import type {
  CephCluster,
  CephHostRemoval,
  Pool,
  PoolCreate,
  PoolDisks,
  PoolUpdate,
} from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'

/** Changes to pools. All throw `ApiFailure`. */
export const poolApi = {
  create: (body: PoolCreate, idempotencyKey: string) => api('POST', '/pools', { body, idempotencyKey }),
  update: (id: string, body: PoolUpdate, ifMatch: string) =>
    api('PATCH', '/pools/{id}', { params: { id }, body, ifMatch }),
  /**
   * `hostId` is the host that has the disks: any host can serve a shared pool, and would otherwise look for them
   * locally.
   */
  addDisks: ({ id, config }: Pool, hostId: string, body: PoolDisks) => {
    return config.shared
      ? api('POST', '/hosts/{id}/pools/{poolId}/actions/add-disks', { params: { id: hostId, poolId: id }, body })
      : api('POST', '/pools/{id}/actions/add-disks', { params: { id }, body })
  },
  unlock: (id: string, passphrase: string) =>
    api('POST', '/pools/{id}/actions/unlock', { params: { id }, body: { passphrase } }),
  changePassphrase: (id: string, passphrase: string, newPassphrase: string) =>
    api('POST', '/pools/{id}/actions/change-passphrase', { params: { id }, body: { passphrase, newPassphrase } }),
  setAutomaticUnlock: (id: string, passphrase: string, enabled: boolean) =>
    api('POST', '/pools/{id}/actions/set-automatic-unlock', { params: { id }, body: { passphrase, enabled } }),
  removeDisk: (
    id: string,
    { number, hostId }: Pick<CephCluster['disks'][number], 'number' | 'hostId'>,
    acceptLoss: boolean,
  ) =>
    hostId === null
      ? api('POST', '/pools/{id}/actions/remove-disk', {
          params: { id },
          body: { disk: number, acceptLoss },
        })
      : api('POST', '/hosts/{id}/pools/{poolId}/actions/remove-disk', {
          params: { id: hostId, poolId: id },
          body: { disk: number, acceptLoss },
        }),
  repair: (id: string, acceptLoss: boolean) =>
    api('POST', '/pools/{id}/actions/repair', { params: { id }, body: { acceptLoss } }),
  replaceDisk: (id: string, disk: string) =>
    api('POST', '/pools/{id}/actions/replace-disk', { params: { id }, body: { disk } }),
  acceptOutdatedDisk: (id: string) =>
    api('POST', '/pools/{id}/actions/use-outdated-disk', { params: { id }, body: { acceptLoss: true } }),
  changeNetwork: (id: string, network: string | null) =>
    api('POST', '/pools/{id}/actions/change-network', { params: { id }, body: { network } }),
  increaseCopies: (id: string, copies: number) =>
    api('POST', '/pools/{id}/actions/increase-copies', { params: { id }, body: { copies } }),
  /** Volumes created with other tools, by their LVM names. */
  importVolumes: (id: string, names: readonly string[]) =>
    api('POST', '/pools/{id}/actions/import-volumes', { params: { id }, body: { names: [...names] } }),
  /** Removes all disks of a host that responds. */
  removeHost: (id: string, hostId: string) =>
    api('POST', '/hosts/{id}/pools/{poolId}/actions/remove-all-disks', { params: { id: hostId, poolId: id } }),
  removeLostHost: (id: string, body: CephHostRemoval) =>
    api('POST', '/pools/{id}/actions/remove-lost-host', { params: { id }, body }),
  recover: (id: string) => api('POST', '/pools/{id}/actions/recover', { params: { id } }),
  /** Releases a volume group of a host that no longer exists. */
  releaseGroup: (hostId: string, group: string) =>
    api('POST', '/hosts/{id}/volume-groups/{group}/actions/release', {
      params: { id: hostId, group },
      body: { confirm: group },
    }),
  /** The same for the pool on a disk. */
  releaseDisk: (hostId: string, disk: string) =>
    api('POST', '/hosts/{id}/disks/{disk}/actions/release', {
      params: { id: hostId, disk },
      body: { confirm: disk },
    }),
  /** For an offline pool, this also deletes the records of its content. */
  remove: ({ id, state }: Pool, query: { dryRun?: 'true'; acceptLoss?: 'data' } = {}) =>
    api('DELETE', '/pools/{id}', {
      params: { id },
      ifMatch: '*',
      query: { ...query, forget: state.status === 'offline' },
    }),
}
