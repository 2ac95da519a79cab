import { IdParams } from '../../core/api/common.schema.ts'
import { notFound } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import type { ClusterPort } from '../cluster.port.ts'
import { ClusterMember } from '../cluster.schema.ts'
import type { RoleService } from '../membership/role.service.ts'
import { ClusterMemberUpdate } from './role.schema.ts'

export const roleRoutes =
  (service: RoleService, cluster: Pick<ClusterPort, 'get'>): Routes =>
  api => {
    api.patch(
      '/cluster/members/:id',
      {
        config: { permission: 'settings:write', audit: 'cluster.set-role', servedBy: 'host' },
        schema: {
          operationId: 'updateClusterMember',
          summary: 'Change the role or the zone of a member; only an empty host can become a witness',
          tags: ['cluster'],
          params: IdParams,
          body: ClusterMemberUpdate,
          response: { 200: ClusterMember },
        },
      },
      async ({ params: { id }, body: { role, zone } }) => {
        if (role !== undefined) await service.set(id, role)
        const stored = zone === undefined ? {} : { zone: await service.setZone(id, zone) }
        const member = (await cluster.get()).members.find(each => each.id === id)
        if (member === undefined) throw notFound('member', id)
        // The list of members follows the store a moment later.
        return { ...member, role: role ?? member.role, ...stored }
      },
    )
  }
