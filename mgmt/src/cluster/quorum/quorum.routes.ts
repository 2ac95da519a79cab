import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { Cluster } from '../cluster.schema.ts'
import { ForceQuorumPreview, MemberAddress } from './quorum.schema.ts'
import type { QuorumService } from './quorum.service.ts'

const tags = ['cluster']

export const quorumRoutes =
  (service: QuorumService): Routes =>
  api => {
    api.get(
      '/cluster/force-quorum-preview',
      {
        config: { permission: 'settings:write' },
        schema: {
          operationId: 'previewForcedQuorum',
          summary: 'Check what forcing quorum on this host would do',
          tags,
          response: { 200: ForceQuorumPreview },
        },
      },
      () => service.previewForce(),
    )

    api.post(
      '/cluster/members/:id/actions/reconnect',
      {
        config: { permission: 'settings:write', audit: 'cluster.reconnect' },
        schema: {
          operationId: 'reconnectClusterMember',
          summary: 'Look for a host at its new address; this needs no quorum',
          tags,
          params: IdParams,
          body: MemberAddress,
          response: { 200: Cluster },
        },
      },
      ({ params, body }) => service.reconnect(params.id, body.address),
    )
  }
