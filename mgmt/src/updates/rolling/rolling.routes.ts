import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import {
  HostRestartCheck,
  ReadinessQuery,
  RollingCheck,
  RollingCheckQuery,
  RollingRequest,
  RollingState,
} from './rolling.schema.ts'
import type { RollingService } from './rolling.service.ts'

/** `/cluster/rolling-restart`: updates or restarts all hosts, one after another. */
export const rollingRoutes =
  (service: RollingService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    const path = '/cluster/rolling-restart'
    route(`GET ${path}`, {
      operationId: 'getRollingRestart',
      summary: 'Get the restart of all hosts, if there is one',
      response: RollingState,
      permission: 'hosts:read',
      sites: 'open',
      run: () => service.get(),
    })
    route(`GET ${path}/check`, {
      operationId: 'checkRollingRestart',
      summary: 'Check whether all hosts can be restarted one after another, and in which order',
      query: RollingCheckQuery,
      response: RollingCheck,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ query }) => service.check(query.update === 'true'),
    })
    task(`POST ${path}`, {
      operationId: 'startRollingRestart',
      summary: 'Update or restart all hosts one after another, each in maintenance mode',
      body: RollingRequest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.rolling-restart',
      run: async ({ body, by }) => ({ id: await service.begin(body, by) }),
    })
    route(`POST ${path}/actions/stop`, {
      operationId: 'stopRollingRestart',
      summary: 'Stop when the current host is done',
      response: RollingState,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.rolling-restart.stop',
      run: () => service.stop(),
    })
    task(`POST ${path}/actions/continue`, {
      operationId: 'continueRollingRestart',
      summary: 'Continue with the remaining hosts',
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.rolling-restart.continue',
      run: async ({ by }) => ({ id: await service.resume(by) }),
    })
    route(`DELETE ${path}`, {
      operationId: 'discardRollingRestart',
      summary: 'Discard a restart of all hosts that has stopped',
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.rolling-restart.discard',
      run: () => service.discard(),
    })
    route('GET /hosts/:id/restart-check', {
      operationId: 'checkHostRestart',
      tags: ['hosts'],
      summary: 'Check whether a host can be restarted, and has enough free space for an update',
      query: ReadinessQuery,
      response: HostRestartCheck,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id, query }) => service.readiness(id, query.updateBytes),
    })
  }
