import type { FastifyRequest } from 'fastify'
import { listedFor } from '../../core/api/access.ts'
import { ListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { pagesOfOtherHosts } from '../../core/api/other-hosts.ts'
import { paginate } from '../../core/api/page.ts'
import { type NetworkAdapter, NetworkAdapterList, NetworkAdapterQuery } from './adapter.schema.ts'
import type { SecurityService } from './security.service.ts'
import { type SecurityHits, SecurityHitsList, SecurityLog, type SecurityLogEntry } from './security-group.schema.ts'
import { NetworkTrace, NetworkTraceQuery } from './trace.schema.ts'

const PAGE_SIZE = 1000
const config = { permission: 'networks:read', servedBy: 'any' } as const

const fromOthers = async <T extends object>(request: FastifyRequest, path: string) =>
  (await pagesOfOtherHosts<T>(request, path)).flatMap(({ items }) => items)

/** Each host lists all adapters, but only knows the state of its own: that of the others is null. */
async function withState(request: FastifyRequest, adapters: NetworkAdapter[], queries: readonly string[]) {
  const lists = await Promise.all(
    queries.map(query => fromOthers<NetworkAdapter>(request, `network-adapters?${query}`)),
  )
  const reported = new Map(lists.flat().flatMap(each => (each.running === null ? [] : [[each.id, each] as const])))
  return adapters.map(each => reported.get(each.id) ?? each)
}

/** What security groups do: the state of network adapters, hits, the log, and traces. */
export function securityRoutes(security: SecurityService): Routes {
  return api => {
    const { route } = operationsOf(api, 'security-groups')

    route('GET /network-adapters', {
      operationId: 'listNetworkAdapters',
      summary: 'List the network adapters of all VMs, with their security groups',
      query: NetworkAdapterQuery,
      response: NetworkAdapterList,
      ...config,
      sites: 'open',
      members: 'any',
      shows: 'network-adapters',
      run: async ({ request }) => {
        const { id, vmId, securityGroupId } = request.query
        const wanted = (await security.adapters())
          .filter(listedFor(request))
          .filter(each => (id ?? each.id) === each.id && (vmId ?? each.vmId) === each.vmId)
          .filter(each => securityGroupId === undefined || each.securityGroupIds.includes(securityGroupId))
        const page = paginate(wanted, request.query, each => each.id)
        const query = new URLSearchParams(
          Object.entries(request.query).map(([key, value]): [string, string] => [key, String(value)]),
        )
        return { ...page, items: await withState(request, page.items, [query.toString()]) }
      },
    })

    route('GET /security-groups/:id/hits', {
      operationId: 'listSecurityGroupHits',
      summary: 'Count the packets that each rule has matched on each host',
      response: SecurityHitsList,
      ...config,
      sites: 'open',
      members: 'resource',
      run: async ({ id, request }) => {
        const all = await Promise.all([
          security.hits(id),
          fromOthers<SecurityHits>(request, `security-groups/${id}/hits`),
        ])
        return { items: all.flat(), total: all.flat().length }
      },
    })

    route('GET /security-groups/:id/log', {
      operationId: 'getSecurityGroupLog',
      summary: 'List the newest logged packets',
      query: ListQuery.pick({ limit: true }),
      response: SecurityLog,
      ...config,
      sites: 'open',
      members: 'resource',
      run: async ({ params, query, request }) => {
        const [{ id }, { limit }] = [params, query]
        const others = fromOthers<SecurityLogEntry>(request, `security-groups/${id}/log?limit=${limit}`)
        const all = (await Promise.all([security.log(id, limit), others])).flat()
        const items = all.sort((a, b) => b.at.localeCompare(a.at)).slice(0, limit)
        return { items, total: items.length }
      },
    })

    route('GET /network-trace', {
      operationId: 'traceConnection',
      summary: 'Explain whether one end can open a connection to another',
      query: NetworkTraceQuery,
      response: NetworkTrace,
      ...config,
      sites: 'open',
      run: ({ query, request }) =>
        security.trace(query, (all, ids) => {
          // One request is cheaper than one for each backend of a load balancer.
          const isOnePage = ids.length > 2 && all.length <= PAGE_SIZE
          return withState(request, all, isOnePage ? [`limit=${PAGE_SIZE}`] : ids.map(id => `id=${id}`))
        }),
    })
  }
}
