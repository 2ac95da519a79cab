import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Cluster } from '../cluster.schema.ts'
import { ForceQuorumPreview, MemberAddress } from './quorum.schema.ts'
import type { QuorumService } from './quorum.service.ts'

export const quorumRoutes =
  (service: QuorumService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/force-quorum-preview', {
      operationId: 'previewForcedQuorum',
      summary: 'Check what forcing quorum on this host would do',
      response: ForceQuorumPreview,
      permission: 'settings:write',
      sites: 'open',
      run: () => service.previewForce(),
    })

    route('POST /cluster/members/:id/actions/reconnect', {
      operationId: 'reconnectClusterMember',
      summary: 'Look for a host at its new address; this needs no quorum',
      body: MemberAddress,
      response: Cluster,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.reconnect',
      run: ({ id, body }) => service.reconnect(id, body.address),
    })
  }
