import { accepted } from '../../core/api/accepted.ts'
import { TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { JoinCode, JoinPlan, JoinPlanRequest, JoinRequest } from '../cluster.schema.ts'
import type { JoinService } from './join.service.ts'

const tags = ['cluster']
const by = ({ principal }: { principal?: { name: string } }) => ({ name: principal?.name ?? '' })

/** Routes for operators who add hosts. */
export const joinRoutes =
  (service: JoinService): Routes =>
  api => {
    api.get(
      '/cluster/code',
      {
        config: { permission: 'settings:write' },
        schema: {
          operationId: 'getJoinCode',
          summary: 'Get the join code of this host',
          tags,
          response: { 200: JoinCode.nullable() },
        },
      },
      () => service.code() ?? null,
    )

    api.post(
      '/cluster/code',
      {
        config: { permission: 'settings:write', audit: 'cluster.code', idempotent: false },
        schema: {
          operationId: 'createJoinCode',
          summary: 'Create a join code, valid for half an hour',
          tags,
          response: { 200: JoinCode },
        },
      },
      () => service.newCode(),
    )

    api.post(
      '/cluster/plans',
      {
        config: { permission: 'settings:write', audit: 'cluster.plan', idempotent: false },
        schema: {
          operationId: 'previewJoin',
          summary: 'Preview what changes when a host joins',
          tags,
          body: JoinPlanRequest,
          response: { 200: JoinPlan },
        },
      },
      ({ body: { joins, ...access } }) => service.plan(access, joins ? 'we' : 'they'),
    )

    api.post(
      '/cluster/members',
      {
        config: { permission: 'settings:write', audit: 'cluster.add', idempotent: false },
        schema: {
          operationId: 'addClusterMember',
          summary: 'Add a host to the cluster, creating the cluster if necessary',
          tags,
          body: JoinRequest,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const task = await service.add(request.body, by(request))
        return accepted(reply, task, task.targets[0]?.id)
      },
    )

    api.post(
      '/cluster/actions/join',
      {
        config: { permission: 'settings:write', audit: 'cluster.join', idempotent: false },
        schema: {
          operationId: 'joinCluster',
          summary: 'Join the cluster of another host, with its join code',
          tags,
          body: JoinRequest,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, await service.join(request.body, by(request))),
    )
  }
