import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { Id, IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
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

const tags = ['pools']
const PoolOfHost = z.strictObject({ id: Id, poolId: Id })

/** `/pools/{id}/cluster`: the members of a Ceph pool, and its health. */
export const poolClusterRoutes =
  (clusters: PoolClusters, changes: Pick<PoolChanges, 'addDisks'>): Routes =>
  api => {
    api.get(
      '/pools/:id/cluster',
      {
        schema: {
          operationId: 'getPoolCephCluster',
          tags,
          summary: 'Get the health and disks of a managed Ceph pool',
          params: IdParams,
          response: { 200: CephCluster },
        },
        config: { permission: 'storage:read' },
      },
      async request => await clusters.get(request.params.id),
    )

    api.post(
      '/hosts/:id/pools/:poolId/actions/add-disks',
      {
        schema: {
          operationId: 'addHostPoolDisks',
          tags,
          summary: 'Add disks of a host to a Ceph pool',
          params: PoolOfHost,
          body: PoolDisks,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.add-disks' },
        preValidation: neverStoreSecret,
      },
      async (request, reply) => {
        const { poolId } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await changes.addDisks(poolId, request.body, requestor), poolId)
      },
    )

    api.post(
      '/hosts/:id/pools/:poolId/actions/remove-disk',
      {
        schema: {
          operationId: 'removeHostPoolDisk',
          tags,
          summary: 'Drain a disk of a host and remove it from a Ceph pool',
          params: PoolOfHost,
          body: CephDiskRemoval,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.remove-disk' },
      },
      async (request, reply) => {
        const { poolId } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.removeDisk(poolId, request.body, requestor), poolId)
      },
    )

    api.post(
      '/hosts/:id/pools/:poolId/actions/remove-all-disks',
      {
        schema: {
          operationId: 'removeAllHostPoolDisks',
          tags,
          summary: 'Drain all disks of a host and remove them from a Ceph pool',
          params: PoolOfHost,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.remove-host' },
      },
      async (request, reply) => {
        const { id, poolId } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.removeHost(poolId, id, requestor), poolId)
      },
    )

    api.post(
      '/pools/:id/actions/increase-copies',
      {
        schema: {
          operationId: 'increasePoolReplicas',
          tags,
          summary: 'Increase the number of copies in a Ceph pool',
          params: IdParams,
          body: CephCopies,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.increase-copies' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.raiseCopies(id, request.body.copies, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/change-network',
      {
        schema: {
          operationId: 'changePoolNetwork',
          tags,
          summary: 'Move a Ceph pool to another network, one host at a time',
          params: IdParams,
          body: CephNetworkChange,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.change-network' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.changeNetwork(id, request.body.network, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/repair',
      {
        schema: {
          operationId: 'repairPool',
          tags,
          summary: 'Repair the damaged copies and monitors of a Ceph pool',
          params: IdParams,
          body: CephRepair,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.repair' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.repair(id, request.body, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/remove-lost-host',
      {
        schema: {
          operationId: 'removeLostPoolHost',
          tags,
          summary: 'Remove an unreachable host from a Ceph pool, with its disks and monitor',
          params: IdParams,
          body: CephHostRemoval,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.remove-host' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.removeLostHost(id, request.body, requestor), id)
      },
    )

    api.post(
      '/pools/:id/actions/remove-disk',
      {
        schema: {
          operationId: 'removePoolDisk',
          tags,
          summary: 'Drain a disk and remove it from a Ceph pool',
          params: IdParams,
          body: CephDiskRemoval,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'pool.remove-disk' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await clusters.removeDisk(id, request.body, requestor), id)
      },
    )
  }
