import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { Id, IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Replication, ReplicationCreate, ReplicationTargets, ReplicationUpdate } from './replication.schema.ts'
import type { ReplicationService } from './replication.service.ts'

export function replicationRoutes(replications: ReplicationService): Routes {
  const resources = resourceRoutes(replications.resources, {
    tag: 'backups',
    item: Replication,
    create: ReplicationCreate,
    update: ReplicationUpdate,
    remove: id => replications.remove(id),
    summaries: {
      create: 'Replicate a VM to another host or site',
      delete: 'Delete a replication; another site keeps the standby VM for a time of its choice',
    },
  })

  return async api => {
    await resources(api)
    api.get(
      '/replication-targets',
      {
        schema: {
          operationId: 'listReplicationTargets',
          summary: 'List the pools that can take replicas',
          tags: ['backups'],
          querystring: z.strictObject({ siteId: Id.optional().meta({ description: 'this cluster when absent' }) }),
          response: { 200: ReplicationTargets },
        },
        config: { permission: 'backups:read', servedBy: 'any' },
      },
      async request => await replications.targets(request.query.siteId ?? null),
    )

    api.post(
      '/replications/:id/actions/run',
      {
        schema: {
          operationId: 'runReplication',
          summary: 'Bring the replica up to date now',
          tags: ['backups'],
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'replication.run', servedBy: 'any' },
      },
      async (request, reply) => accepted(reply, await replications.run(request.params.id, requestorOf(request))),
    )
  }
}
