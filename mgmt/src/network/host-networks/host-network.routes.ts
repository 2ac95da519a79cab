import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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

const path = '/cluster/host-networks'

/** `/cluster/host-networks`: the uplinks and host networks of all hosts, or of a standalone one. */
export const hostNetworkRoutes =
  (service: HostNetworkService): Routes =>
  api => {
    const { route } = operationsOf(api, 'networks')

    route(`GET ${path}`, {
      operationId: 'getHostNetworks',
      summary: 'Get the uplinks and host networks, with their state on each host',
      response: HostNetworkOverview,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { overview, revision } = await service.get()
        etag(revision)
        return overview
      },
    })

    route(`PUT ${path}`, {
      operationId: 'setHostNetworks',
      summary: 'Replace the uplinks and host networks; they revert automatically unless the change is confirmed',
      body: HostNetworkUpdate,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.change-host-networks',
      run: async ({ body, by, ifMatch, reply }) => {
        const change = await service.change(body, revision => ifMatch(revision), by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })

    route(`POST ${path}/actions/test`, {
      operationId: 'testHostNetworks',
      summary: 'Send full-size packets between all hosts in each host network, and report faulty links',
      body: HostNetworkTestRequest,
      response: HostNetworkTest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.test-host-networks',
      run: ({ body }) => service.test(body.addresses),
    })

    route('GET /hosts/:id/host-networks', {
      operationId: 'getHostNetworkState',
      summary: 'Get the network interfaces of a host, and the state of its uplinks and host networks',
      response: HostNetworkState,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.readState(id),
    })

    route('POST /hosts/:id/host-networks/actions/test', {
      operationId: 'testHostNetworksFromHost',
      summary: 'Send full-size packets from one host to the others in each host network',
      body: HostNetworkTestRequest,
      response: HostNetworkProbes,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.test-host-networks',
      run: async ({ id, body }) => ({ probes: await service.probe(id, body.addresses) }),
    })
  }
