import { z } from 'zod'
import { accepted } from '../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../core/api/common.schema.ts'
import { etagOf, honourIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { Obstacle } from '../core/api/obstacle.schema.ts'
import { Cluster, ClusterUpdate, ConfirmName, FoundHost, LostHostRemoval } from './cluster.schema.ts'
import type { ClusterService } from './cluster.service.ts'
import type { FoundService } from './discovery/found.service.ts'
import { clusterRevision } from './roles/role.routes.ts'

const tags = ['cluster']
const by = ({ principal }: { principal?: { name: string } }) => ({ name: principal?.name ?? '' })

export const clusterRoutes =
  (service: ClusterService, found: Pick<FoundService, 'list'>, confirmUpdate: () => Promise<void>): Routes =>
  api => {
    const revisionNow = async () => clusterRevision(await service.get())
    api.get(
      '/cluster/found',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listDiscoveredHosts',
          summary: 'List hosts discovered on the network',
          tags,
          response: { 200: z.strictObject({ items: z.array(FoundHost) }) },
        },
      },
      () => ({ items: found.list() }),
    )

    api.get(
      '/cluster',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getCluster',
          summary: 'Get the cluster that this host belongs to',
          tags,
          response: { 200: Cluster },
        },
      },
      async (_, reply) => {
        const cluster = await service.get()
        reply.header('etag', etagOf(clusterRevision(cluster)))
        return cluster
      },
    )

    api.patch(
      '/cluster',
      {
        config: { permission: 'settings:write', audit: 'cluster.rename' },
        schema: {
          operationId: 'updateCluster',
          summary: 'Rename the cluster',
          tags,
          body: ClusterUpdate,
          response: { 200: Cluster },
        },
      },
      async (request, reply) => {
        const cluster = await honourIfMatch(request, revisionNow, () => service.rename(request.body.name))
        reply.header('etag', etagOf(clusterRevision(cluster)))
        return cluster
      },
    )

    api.post(
      '/cluster/actions/confirm-update',
      {
        config: { permission: 'settings:write', audit: 'cluster.confirm-update' },
        schema: {
          operationId: 'confirmClusterUpdate',
          summary: 'Confirm the update on all hosts, which raises the feature level and rules out a rollback below it',
          tags,
          response: { 200: Cluster },
        },
      },
      async () => {
        await confirmUpdate()
        return await service.get()
      },
    )

    api.get(
      '/cluster/members/:id/removal-preview',
      {
        config: { permission: 'hosts:read', servedBy: 'host' },
        schema: {
          operationId: 'previewClusterMemberRemoval',
          summary: 'Check whether a host can be removed from the cluster',
          tags,
          params: IdParams,
          response: { 200: z.strictObject({ obstacles: z.array(Obstacle) }) },
        },
      },
      async request => await service.previewLeave(request.params.id),
    )

    api.delete(
      '/cluster/members/:id',
      {
        config: { permission: 'settings:write', audit: 'cluster.leave', servedBy: 'host' },
        schema: {
          operationId: 'removeClusterMember',
          summary: 'Remove a host from the cluster; it becomes a standalone host and keeps its VMs',
          tags,
          params: IdParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await honourIfMatch(request, revisionNow, () => service.leave(id, by(request))), id)
      },
    )

    api.post(
      '/cluster/members/:id/actions/declare-gone',
      {
        config: { permission: 'settings:write', audit: 'cluster.declare-gone' },
        schema: {
          operationId: 'removeLostClusterMember',
          summary: 'Remove a permanently lost host, and give its VMs on shared storage to other hosts',
          tags,
          params: IdParams,
          body: LostHostRemoval,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        const { confirmName, recoverVms } = request.body
        return accepted(reply, await service.declareGone(id, confirmName, by(request), recoverVms), id)
      },
    )

    api.post(
      '/cluster/actions/continue-alone',
      {
        config: { permission: 'settings:write', audit: 'cluster.continue-alone' },
        schema: {
          operationId: 'continueWithoutQuorum',
          summary: 'Force quorum without the other hosts, with the configuration of this host',
          tags,
          body: ConfirmName,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await service.continueAlone(request.body.confirmName, by(request))),
    )
  }
