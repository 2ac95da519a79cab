import { accepted } from '../../core/api/accepted.ts'
import { IdParams, Metrics, MetricsQuery, NamedListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginate } from '../../core/api/page.ts'
import type { ChangePort } from '../changes/change.port.ts'
import { Change } from '../changes/change.schema.ts'
import { renameHost } from './host.name.ts'
import { Host, HostAction, HostActionRequest, HostList, HostRename } from './host.schema.ts'
import type { HostService } from './host.service.ts'

const ACTION_TEXT: Record<HostAction, string> = {
  'power-off': 'Shut down all guests of a host, then the host. Power it on again at the machine or through its BMC.',
  reboot: 'Shut down all guests of a host, then reboot it.',
}

/** `/hosts`: the hosts with their load and power actions. */
export function hostRoutes(service: HostService, ports: { readonly changes: ChangePort }): Routes {
  return api => {
    api.get(
      '/hosts',
      {
        schema: {
          operationId: 'listHosts',
          tags: ['hosts'],
          summary: 'List hosts',
          querystring: NamedListQuery,
          response: { 200: HostList },
        },
        config: { permission: 'hosts:read' },
      },
      async request => {
        const all = [...service.list(), ...(await fromOtherHosts<Host>(request, 'hosts'))]
        return paginate(all, request.query, host => host.name)
      },
    )

    api.get(
      '/hosts/:id',
      {
        schema: {
          operationId: 'getHost',
          tags: ['hosts'],
          summary: 'Get a host',
          params: IdParams,
          response: { 200: Host },
        },
        config: { permission: 'hosts:read' },
      },
      async (request, reply) => {
        const { host, revision } = service.get(request.params.id)
        reply.header('etag', etagOf(revision))
        return host
      },
    )

    api.patch(
      '/hosts/:id',
      {
        schema: {
          operationId: 'updateHost',
          tags: ['hosts'],
          summary: 'Rename a host; the old name is restored automatically unless the change is confirmed',
          params: IdParams,
          body: HostRename,
          response: { 202: Change },
        },
        config: { permission: 'settings:write', audit: 'host.rename' },
      },
      async (request, reply) => {
        const { id } = request.params
        requireIfMatch(request, service.get(id).revision)
        const change = await renameHost(service, ports.changes, id, request.body, {
          name: request.principal?.name ?? 'unknown',
        })
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    )

    api.get(
      '/hosts/:id/metrics',
      {
        schema: {
          operationId: 'getHostMetrics',
          tags: ['hosts'],
          summary: 'Get the metrics of a host',
          params: IdParams,
          querystring: MetricsQuery,
          response: { 200: Metrics },
        },
        config: { permission: 'hosts:read' },
      },
      async request => service.metrics(request.params.id, request.query.seconds, request.query.end),
    )

    for (const action of HostAction.options) {
      api.post(
        `/hosts/:id/actions/${action}`,
        {
          schema: {
            tags: ['hosts'],
            operationId: action === 'reboot' ? 'rebootHost' : 'powerOffHost',
            summary: ACTION_TEXT[action],
            params: IdParams,
            body: HostActionRequest,
            response: { 202: TaskAccepted },
          },
          config: { permission: 'hosts:power', audit: `host.${action}` },
        },
        async (request, reply) => {
          const requestor = { name: request.principal?.name ?? 'unknown' }
          const task = await service.act(
            request.params.id,
            action,
            request.body.confirmName,
            requestor,
            request.body.force,
          )
          return accepted(reply, task)
        },
      )
    }
  }
}
