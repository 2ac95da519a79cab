import { Metrics, MetricsQuery, NamedListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginate } from '../../core/api/page.ts'
import type { ChangePort } from '../changes/change.port.ts'
import { Change } from '../changes/change.schema.ts'
import { type IdsNamed, renameHost } from './host.name.ts'
import { Host, HostAction, HostActionRequest, HostList, HostRename } from './host.schema.ts'
import type { HostService } from './host.service.ts'

const ACTION_TEXT: Record<HostAction, string> = {
  'power-off': 'Shut down all guests of a host, then the host. Power it on again at the machine or through its BMC.',
  reboot: 'Shut down all guests of a host, then reboot it.',
}

/** `/hosts`: the hosts with their load and power actions. */
export function hostRoutes(idsNamed: IdsNamed, service: HostService, ports: { readonly changes: ChangePort }): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts', {
      operationId: 'listHosts',
      summary: 'List hosts',
      query: NamedListQuery,
      response: HostList,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ query, request }) => {
        const all = [...service.list(), ...(await fromOtherHosts<Host>(request, 'hosts'))]
        return paginate(all, query, host => host.name)
      },
    })

    route('GET /hosts/:id', {
      operationId: 'getHost',
      summary: 'Get a host',
      response: Host,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id, etag }) => {
        const { host, revision } = service.get(id)
        etag(revision)
        return host
      },
    })

    route('PATCH /hosts/:id', {
      operationId: 'updateHost',
      summary: 'Rename a host; the old name is restored automatically unless the change is confirmed',
      body: HostRename,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.rename',
      run: async ({ id, body, by, ifMatch, reply }) => {
        ifMatch(service.get(id).revision)
        const change = await renameHost(idsNamed, service, ports.changes, id, body, by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })

    route('GET /hosts/:id/metrics', {
      operationId: 'getHostMetrics',
      summary: 'Get the metrics of a host',
      query: MetricsQuery,
      response: Metrics,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id, query }) => service.metrics(id, query.seconds, query.end),
    })

    for (const action of HostAction.options) {
      task(`POST /hosts/:id/actions/${action}`, {
        operationId: action === 'reboot' ? 'rebootHost' : 'powerOffHost',
        summary: ACTION_TEXT[action],
        body: HostActionRequest,
        permission: 'hosts:power',
        sites: 'open',
        audit: `host.${action}`,
        run: async ({ id, body, by }) => {
          return await service.act(id, action, body.confirmName, by, body.force)
        },
      })
    }
  }
}
