import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import {
  HostRestartCheck,
  ReadinessQuery,
  RollingCheck,
  RollingCheckQuery,
  RollingRequest,
  RollingState,
} from './rolling.schema.ts'
import type { RollingService } from './rolling.service.ts'

const tags = ['cluster']
const by = ({ principal }: { principal?: { name: string } | undefined }) => ({ name: principal?.name ?? 'unknown' })

/** `/cluster/rolling-restart`: updates or restarts all hosts, one after another. */
export const rollingRoutes =
  (service: RollingService): Routes =>
  api => {
    const path = '/cluster/rolling-restart'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getRollingRestart',
          tags,
          summary: 'Get the restart of all hosts, if there is one',
          response: { 200: RollingState },
        },
      },
      async () => await service.get(),
    )
    api.get(
      `${path}/check`,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'checkRollingRestart',
          tags,
          summary: 'Check whether all hosts can be restarted one after another, and in which order',
          querystring: RollingCheckQuery,
          response: { 200: RollingCheck },
        },
      },
      async request => await service.check(request.query.update === 'true'),
    )
    api.post(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.rolling-restart' },
        schema: {
          operationId: 'startRollingRestart',
          tags,
          summary: 'Update or restart all hosts one after another, each in maintenance mode',
          body: RollingRequest,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, { id: await service.begin(request.body, by(request)) }),
    )
    api.post(
      `${path}/actions/stop`,
      {
        config: { permission: 'settings:write', audit: 'cluster.rolling-restart.stop' },
        schema: {
          operationId: 'stopRollingRestart',
          tags,
          summary: 'Stop when the current host is done',
          response: { 200: RollingState },
        },
      },
      async () => await service.stop(),
    )
    api.post(
      `${path}/actions/continue`,
      {
        config: { permission: 'settings:write', audit: 'cluster.rolling-restart.continue' },
        schema: {
          operationId: 'continueRollingRestart',
          tags,
          summary: 'Continue with the remaining hosts',
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => accepted(reply, { id: await service.resume(by(request)) }),
    )
    api.delete(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.rolling-restart.discard' },
        schema: {
          operationId: 'discardRollingRestart',
          tags,
          summary: 'Discard a restart of all hosts that has stopped',
          response: { 204: z.null() },
        },
      },
      async (_request, reply) => {
        await service.discard()
        return reply.code(204).send(null)
      },
    )
    api.get(
      '/hosts/:id/restart-check',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'checkHostRestart',
          tags: ['hosts'],
          summary: 'Check whether a host can be restarted, and has enough free space for an update',
          params: IdParams,
          querystring: ReadinessQuery,
          response: { 200: HostRestartCheck },
        },
      },
      async request => await service.readiness(request.params.id, request.query.updateBytes),
    )
  }
