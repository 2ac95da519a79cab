import { listedFor } from '../core/api/access.ts'
import { ListQuery, ProjectListQuery } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { fromOtherHosts } from '../core/api/other-hosts.ts'
import { paginate, paginateAll } from '../core/api/page.ts'
import { isDryRun } from '../core/http/dry-run.ts'
import { DELETION_PREVIEW } from '../core/kinds/resource.routes.ts'
import { withOtherHosts } from './network.rules.ts'
import { LeaseList, Network, NetworkCreate, NetworkList, NetworkUpdate } from './network.schema.ts'
import type { NetworkService } from './network.service.ts'
import { isTunnelled } from './type.rules.ts'

/** `/networks`: networks for the adapters of VMs. */
export function networkRoutes(networks: NetworkService): Routes {
  return api => {
    const { route } = operationsOf(api, 'networks')

    route('GET /networks', {
      operationId: 'listNetworks',
      summary: 'List networks',
      query: ProjectListQuery,
      response: NetworkList,
      permission: 'networks:read',
      sites: 'open',
      members: 'any',
      shows: 'networks',
      run: async ({ query, request }) => {
        const others = await fromOtherHosts<Network>(request, 'networks')
        const isListed = listedFor(request)
        return await paginateAll((await networks.list()).filter(isListed), others.filter(isListed), query, record =>
          withOtherHosts(networks.view(record), others),
        )
      },
    })

    route('POST /networks', {
      operationId: 'createNetwork',
      summary: 'Create a network',
      body: NetworkCreate,
      response: { 201: Network },
      sets: ['ETag', 'Location'],
      permission: 'networks:write',
      sites: 'open',
      members: 'new',
      shows: 'networks',
      audit: 'network.create',
      run: async ({ body, etag, reply }) => {
        const record = await networks.create(body)
        reply.header('location', `/api/v1/networks/${record.id}`)
        etag(record.revision)
        return networks.view(record)
      },
    })

    route('GET /networks/:id', {
      operationId: 'getNetwork',
      summary: 'Get a network',
      response: Network,
      sets: ['ETag'],
      permission: 'networks:read',
      sites: 'open',
      members: 'visible',
      shows: 'networks',
      run: async ({ id, etag, request }) => {
        const record = await networks.get(id)
        etag(record.revision)
        const isShared = isTunnelled(record.config.network)
        const others = isShared ? await fromOtherHosts<Network>(request, 'networks') : []
        return withOtherHosts(networks.view(record), others)
      },
    })

    route('PATCH /networks/:id', {
      operationId: 'updateNetwork',
      summary: 'Rename or change a network',
      body: NetworkUpdate,
      response: Network,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'networks:write',
      sites: 'open',
      members: 'resource',
      shows: 'networks',
      audit: 'network.update',
      run: async ({ id, body, ifMatch, etag }) => {
        const { revision } = await networks.get(id)
        ifMatch(revision)
        const record = await networks.update(id, body, revision)
        etag(record.revision)
        return networks.view(record)
      },
    })

    route('DELETE /networks/:id', {
      operationId: 'deleteNetwork',
      summary: 'Delete a network',
      ifMatch: 'required',
      permission: 'networks:write',
      sites: 'open',
      members: 'resource',
      audit: 'network.delete',
      ...DELETION_PREVIEW,
      run: async ({ id, ifMatch, request }) => {
        const { revision } = await networks.get(id)
        ifMatch(revision)
        await (isDryRun(request) ? networks.checkDeletion(id) : networks.remove(id, revision))
      },
    })

    route('GET /networks/:id/leases', {
      operationId: 'listNetworkLeases',
      summary: 'List DHCP leases',
      query: ListQuery,
      response: LeaseList,
      permission: 'networks:read',
      sites: 'open',
      run: async ({ id, query }) => paginate(await networks.leases(id), query, lease => lease.mac),
    })
  }
}
