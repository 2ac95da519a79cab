import { IdParams } from '../../core/api/common.schema.ts'
import { notFound } from '../../core/api/errors.ts'
import { digestOf, etagOf, honourIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import type { ClusterPort } from '../cluster.port.ts'
import { type Cluster, ClusterMember } from '../cluster.schema.ts'
import type { RoleService } from '../membership/role.service.ts'
import { ClusterMemberUpdate } from './role.schema.ts'

/** Of what users set in a cluster and its members. */
export const clusterRevision = ({ name, members }: Pick<Cluster, 'name' | 'members'>): string =>
  digestOf([name, members.map(({ id, role, zone }) => [id, role, zone].join()).sort()])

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
      async (request, reply) => {
        const { id } = request.params
        const { role, zone } = request.body
        const change = async () => {
          if (role !== undefined) await service.set(id, role)
          return { ...(role && { role }), ...(zone !== undefined && { zone: await service.setZone(id, zone) }) }
        }
        const stored = await honourIfMatch(request, async () => clusterRevision(await cluster.get()), change)
        const { name, members: listed } = await cluster.get()
        // The list of members follows the store a moment later.
        const members = listed.map(each => (each.id === id ? { ...each, ...stored } : each))
        const member = members.find(each => each.id === id)
        if (member === undefined) throw notFound('member', id)
        reply.header('etag', etagOf(clusterRevision({ name, members })))
        return member
      },
    )
  }
