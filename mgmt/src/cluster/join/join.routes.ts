import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { JoinCode, JoinPlan, JoinPlanRequest, JoinRequest } from '../cluster.schema.ts'
import type { JoinService } from './join.service.ts'

/** Routes for operators who add hosts. */
export const joinRoutes =
  (service: JoinService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    route('GET /cluster/code', {
      operationId: 'getJoinCode',
      summary: 'Get the join code of this host',
      response: JoinCode.nullable(),
      permission: 'settings:write',
      sites: 'closed',
      run: () => service.code() ?? null,
    })

    route('POST /cluster/code', {
      operationId: 'createJoinCode',
      summary: 'Create a join code, valid for half an hour',
      response: JoinCode,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.code',
      idempotent: false,
      run: () => service.newCode(),
    })

    route('POST /cluster/plans', {
      operationId: 'previewJoin',
      summary: 'Preview what changes when a host joins',
      body: JoinPlanRequest,
      response: JoinPlan,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.plan',
      idempotent: false,
      run: ({
        request: {
          body: { joins, ...access },
        },
      }) => service.plan(access, joins ? 'we' : 'they'),
    })

    task('POST /cluster/members', {
      operationId: 'addClusterMember',
      summary: 'Add a host to the cluster, creating the cluster if necessary',
      body: JoinRequest,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.add',
      idempotent: false,
      run: async ({ body, by }) => {
        const task = await service.add(body, by)
        return { task, resourceId: task.targets[0]?.id }
      },
    })

    task('POST /cluster/actions/join', {
      operationId: 'joinCluster',
      summary: 'Join the cluster of another host, with its join code',
      body: JoinRequest,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'cluster.join',
      idempotent: false,
      run: ({ body, by }) => service.join(body, by),
    })
  }
