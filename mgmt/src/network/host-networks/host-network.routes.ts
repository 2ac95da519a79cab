import { IdParams } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { Change } from '../../host/changes/change.schema.ts'
import {
  HostNetworkOverview,
  HostNetworkProbes,
  HostNetworkState,
  HostNetworkTest,
  HostNetworkTestRequest,
  HostNetworkUpdate,
} from './host-network.schema.ts'
import type { HostNetworkService } from './host-network.service.ts'

const tags = ['networks']
const path = '/cluster/host-networks'

/** `/cluster/host-networks`: the uplinks and host networks of all hosts, or of a standalone one. */
export const hostNetworkRoutes =
  (service: HostNetworkService): Routes =>
  api => {
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostNetworks',
          tags,
          summary: 'Get the uplinks and host networks, with their state on each host',
          response: { 200: HostNetworkOverview },
        },
      },
      async (_request, reply) => {
        const { overview, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return overview
      },
    )

    api.put(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.change-host-networks' },
        schema: {
          operationId: 'setHostNetworks',
          tags,
          summary: 'Replace the uplinks and host networks; they revert automatically unless the change is confirmed',
          body: HostNetworkUpdate,
          response: { 202: Change },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const change = await service.change(request.body, revision => requireIfMatch(request, revision), requestor)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    )

    api.post(
      `${path}/actions/test`,
      {
        config: { permission: 'settings:write', audit: 'cluster.test-host-networks' },
        schema: {
          operationId: 'testHostNetworks',
          tags,
          summary: 'Send full-size packets between all hosts in each host network, and report faulty links',
          body: HostNetworkTestRequest,
          response: { 200: HostNetworkTest },
        },
      },
      async request => await service.test(request.body.addresses),
    )

    api.get(
      '/hosts/:id/host-networks',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostNetworkState',
          tags,
          summary: 'Get the network interfaces of a host, and the state of its uplinks and host networks',
          params: IdParams,
          response: { 200: HostNetworkState },
        },
      },
      async request => await service.readState(request.params.id),
    )

    api.post(
      '/hosts/:id/host-networks/actions/test',
      {
        config: { permission: 'settings:write', audit: 'host.test-host-networks' },
        schema: {
          operationId: 'testHostNetworksFromHost',
          tags,
          summary: 'Send full-size packets from one host to the others in each host network',
          params: IdParams,
          body: HostNetworkTestRequest,
          response: { 200: HostNetworkProbes },
        },
      },
      async request => ({ probes: await service.probe(request.params.id, request.body.addresses) }),
    )
  }
