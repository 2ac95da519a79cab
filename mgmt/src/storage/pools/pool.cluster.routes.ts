import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { neverStoreSecret } from '../encryption/encryption.routes.ts'
import { PoolDisks } from '../storage.schema.ts'
import {
  CephCluster,
  CephCopies,
  CephDiskRemoval,
  CephHostRemoval,
  CephNetworkChange,
  CephRepair,
} from '../types/ceph/cluster.schema.ts'
import type { PoolChanges } from './pool.changes.ts'
import type { PoolClusters } from './pool.cluster.ts'

const PoolOfHost = z.strictObject({ id: Id, poolId: Id })

/** `/pools/{id}/cluster`: the members of a Ceph pool, and its health. */
export const poolClusterRoutes =
  (clusters: PoolClusters, changes: Pick<PoolChanges, 'addDisks'>): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'pools')

    route('GET /pools/:id/cluster', {
      operationId: 'getPoolCephCluster',
      summary: 'Get the health and disks of a managed Ceph pool',
      response: CephCluster,
      permission: 'storage:read',
      sites: 'open',
      run: ({ id }) => clusters.get(id),
    })

    task('POST /hosts/:id/pools/:poolId/actions/add-disks', {
      operationId: 'addHostPoolDisks',
      summary: 'Add disks of a host to a Ceph pool',
      params: PoolOfHost,
      body: PoolDisks,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.add-disks',
      preValidation: neverStoreSecret,
      about: 'poolId',
      run: ({ poolId, body, by }) => changes.addDisks(poolId, body, by),
    })

    task('POST /hosts/:id/pools/:poolId/actions/remove-disk', {
      operationId: 'removeHostPoolDisk',
      summary: 'Drain a disk of a host and remove it from a Ceph pool',
      params: PoolOfHost,
      body: CephDiskRemoval,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.remove-disk',
      about: 'poolId',
      run: ({ poolId, body, by }) => clusters.removeDisk(poolId, body, by),
    })

    task('POST /hosts/:id/pools/:poolId/actions/remove-all-disks', {
      operationId: 'removeAllHostPoolDisks',
      summary: 'Drain all disks of a host and remove them from a Ceph pool',
      params: PoolOfHost,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.remove-host',
      about: 'poolId',
      run: ({ id, poolId, by }) => clusters.removeHost(poolId, id, by),
    })

    task('POST /pools/:id/actions/increase-copies', {
      operationId: 'increasePoolReplicas',
      summary: 'Increase the number of copies in a Ceph pool',
      body: CephCopies,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.increase-copies',
      about: 'id',
      run: ({ id, body, by }) => clusters.raiseCopies(id, body.copies, by),
    })

    task('POST /pools/:id/actions/change-network', {
      operationId: 'changePoolNetwork',
      summary: 'Move a Ceph pool to another network, one host at a time',
      body: CephNetworkChange,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.change-network',
      about: 'id',
      run: ({ id, body, by }) => clusters.changeNetwork(id, body.network, by),
    })

    task('POST /pools/:id/actions/repair', {
      operationId: 'repairPool',
      summary: 'Repair the damaged copies and monitors of a Ceph pool',
      body: CephRepair,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.repair',
      about: 'id',
      run: ({ id, body, by }) => clusters.repair(id, body, by),
    })

    task('POST /pools/:id/actions/remove-lost-host', {
      operationId: 'removeLostPoolHost',
      summary: 'Remove an unreachable host from a Ceph pool, with its disks and monitor',
      body: CephHostRemoval,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.remove-host',
      about: 'id',
      run: ({ id, body, by }) => clusters.removeLostHost(id, body, by),
    })

    task('POST /pools/:id/actions/remove-disk', {
      operationId: 'removePoolDisk',
      summary: 'Drain a disk and remove it from a Ceph pool',
      body: CephDiskRemoval,
      permission: 'storage:write',
      sites: 'open',
      audit: 'pool.remove-disk',
      about: 'id',
      run: ({ id, body, by }) => clusters.removeDisk(id, body, by),
    })
  }
