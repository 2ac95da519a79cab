import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Replication, ReplicationCreate, ReplicationTargets, ReplicationUpdate } from './replication.schema.ts'
import type { ReplicationService } from './replication.service.ts'

export function replicationRoutes(replications: ReplicationService): Routes {
  const resources = resourceRoutes(replications.resources, {
    tag: 'backups',
    item: Replication,
    create: ReplicationCreate,
    update: ReplicationUpdate,
    sites: 'open',
    remove: id => replications.remove(id),
    summaries: {
      create: 'Replicate a VM to another host or site',
      delete: 'Delete a replication; another site keeps the standby VM for a time of its choice',
    },
  })

  return async api => {
    const { route, task } = operationsOf(api, 'backups')

    await resources(api)
    route('GET /replication-targets', {
      operationId: 'listReplicationTargets',
      summary: 'List the pools that can take replicas',
      query: z.strictObject({ siteId: Id.optional().meta({ description: 'this cluster when absent' }) }),
      response: ReplicationTargets,
      permission: 'backups:read',
      sites: 'open',
      servedBy: 'any',
      run: ({ query }) => replications.targets(query.siteId ?? null),
    })

    task('POST /replications/:id/actions/run', {
      operationId: 'runReplication',
      summary: 'Bring the replica up to date now',
      permission: 'backups:write',
      sites: 'open',
      audit: 'replication.run',
      servedBy: 'any',
      run: ({ id, by }) => replications.run(id, by),
    })
  }
}
