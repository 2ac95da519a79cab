import { z } from 'zod'
import { listedFor } from '../core/api/access.ts'
import { IdParams, ListQuery, ProjectListQuery } from '../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { fromOtherHosts } from '../core/api/other-hosts.ts'
import { paginate, paginateAll } from '../core/api/page.ts'
import { withOtherHosts } from './network.rules.ts'
import { LeaseList, Network, NetworkCreate, NetworkList, NetworkUpdate } from './network.schema.ts'
import type { NetworkService } from './network.service.ts'
import { isTunnelled } from './type.rules.ts'

const tags = ['networks']

/** `/networks`: networks for the adapters of VMs. */
export function networkRoutes(networks: NetworkService): Routes {
  return api => {
    api.get(
      '/networks',
      {
        schema: {
          operationId: 'listNetworks',
          tags,
          summary: 'List networks',
          querystring: ProjectListQuery,
          response: { 200: NetworkList },
        },
        config: { permission: 'networks:read' },
      },
      async request => {
        const others = await fromOtherHosts<Network>(request, 'networks')
        const isListed = listedFor(request)
        return await paginateAll(
          (await networks.list()).filter(isListed),
          others.filter(isListed),
          request.query,
          record => withOtherHosts(networks.view(record), others),
        )
      },
    )

    api.post(
      '/networks',
      {
        schema: {
          operationId: 'createNetwork',
          tags,
          summary: 'Create a network',
          body: NetworkCreate,
          response: { 201: Network },
        },
        config: { permission: 'networks:write', audit: 'network.create' },
      },
      async (request, reply) => {
        const record = await networks.create(request.body)
        reply.code(201).header('location', `/api/v1/networks/${record.id}`).header('etag', etagOf(record.revision))
        return networks.view(record)
      },
    )

    api.get(
      '/networks/:id',
      {
        schema: {
          operationId: 'getNetwork',
          tags,
          summary: 'Get a network',
          params: IdParams,
          response: { 200: Network },
        },
        config: { permission: 'networks:read' },
      },
      async (request, reply) => {
        const record = await networks.get(request.params.id)
        reply.header('etag', etagOf(record.revision))
        const isShared = isTunnelled(record.config.network)
        const others = isShared ? await fromOtherHosts<Network>(request, 'networks') : []
        return withOtherHosts(networks.view(record), others)
      },
    )

    api.patch(
      '/networks/:id',
      {
        schema: {
          operationId: 'updateNetwork',
          tags,
          summary: 'Rename or change a network',
          params: IdParams,
          body: NetworkUpdate,
          response: { 200: Network },
        },
        config: { permission: 'networks:write', audit: 'network.update' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await networks.get(id)
        requireIfMatch(request, revision)
        const record = await networks.update(id, request.body, revision)
        reply.header('etag', etagOf(record.revision))
        return networks.view(record)
      },
    )

    api.delete(
      '/networks/:id',
      {
        schema: {
          operationId: 'deleteNetwork',
          tags,
          summary: 'Delete a network',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission: 'networks:write', audit: 'network.delete' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await networks.get(id)
        requireIfMatch(request, revision)
        await networks.remove(id, revision)
        return reply.code(204).send(null)
      },
    )

    api.get(
      '/networks/:id/leases',
      {
        schema: {
          operationId: 'listNetworkLeases',
          tags,
          summary: 'List DHCP leases',
          params: IdParams,
          querystring: ListQuery,
          response: { 200: LeaseList },
        },
        config: { permission: 'networks:read' },
      },
      async request => paginate(await networks.leases(request.params.id), request.query, lease => lease.mac),
    )
  }
}
