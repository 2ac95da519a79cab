import { z } from 'zod'
import type { Routes } from '../core/api/http.ts'
import { Obstacle } from '../core/api/obstacle.schema.ts'
import { operationsOf } from '../core/api/operations.ts'
import { Cluster, ClusterUpdate, ConfirmName, FoundHost, LostHostRemoval } from './cluster.schema.ts'
import type { ClusterService } from './cluster.service.ts'
import type { FoundService } from './discovery/found.service.ts'
import { clusterRevision } from './roles/role.routes.ts'

export const clusterRoutes =
  (service: ClusterService, found: Pick<FoundService, 'list'>, confirmUpdate: () => Promise<void>): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    const revisionNow = async () => clusterRevision(await service.get())
    route('GET /cluster/found', {
      operationId: 'listDiscoveredHosts',
      summary: 'List hosts discovered on the network',
      response: z.strictObject({ items: z.array(FoundHost) }),
      permission: 'hosts:read',
      sites: 'open',
      run: () => ({ items: found.list() }),
    })

    route('GET /cluster', {
      operationId: 'getCluster',
      summary: 'Get the cluster that this host belongs to',
      response: Cluster,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const cluster = await service.get()
        etag(clusterRevision(cluster))
        return cluster
      },
    })

    route('PATCH /cluster', {
      operationId: 'updateCluster',
      summary: 'Rename the cluster',
      body: ClusterUpdate,
      response: Cluster,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.rename',
      run: async ({ body, honourIfMatch, etag }) => {
        const cluster = await honourIfMatch(revisionNow, () => service.rename(body.name))
        etag(clusterRevision(cluster))
        return cluster
      },
    })

    route('POST /cluster/actions/confirm-update', {
      operationId: 'confirmClusterUpdate',
      summary: 'Confirm the update on all hosts, which raises the feature level and rules out a rollback below it',
      response: Cluster,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.confirm-update',
      run: async () => {
        await confirmUpdate()
        return await service.get()
      },
    })

    route('GET /cluster/members/:id/removal-preview', {
      operationId: 'previewClusterMemberRemoval',
      summary: 'Check whether a host can be removed from the cluster',
      response: z.strictObject({ obstacles: z.array(Obstacle) }),
      permission: 'hosts:read',
      sites: 'open',
      servedBy: 'host',
      run: ({ id }) => service.previewLeave(id),
    })

    task('DELETE /cluster/members/:id', {
      operationId: 'removeClusterMember',
      summary: 'Remove a host from the cluster; it becomes a standalone host and keeps its VMs',
      ifMatch: 'optional',
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.leave',
      servedBy: 'host',
      about: 'id',
      run: ({ id, by, honourIfMatch }) => honourIfMatch(revisionNow, () => service.leave(id, by)),
    })

    task('POST /cluster/members/:id/actions/declare-gone', {
      operationId: 'removeLostClusterMember',
      summary: 'Remove a permanently lost host, and give its VMs on shared storage to other hosts',
      body: LostHostRemoval,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.declare-gone',
      about: 'id',
      run: async ({ id, body, by }) => {
        const { confirmName, recoverVms } = body
        return await service.declareGone(id, confirmName, by, recoverVms)
      },
    })

    task('POST /cluster/actions/continue-alone', {
      operationId: 'continueWithoutQuorum',
      summary: 'Force quorum without the other hosts, with the configuration of this host',
      body: ConfirmName,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.continue-alone',
      run: ({ body, by }) => service.continueAlone(body.confirmName, by),
    })
  }
