import { notFound } from '../../core/api/errors.ts'
import { digestOf } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ClusterMemberUpdate } from '../../model/members/role.schema.ts'
import type { ClusterPort } from '../cluster.port.ts'
import { type Cluster, ClusterMember } from '../cluster.schema.ts'
import type { RoleService } from '../membership/role.service.ts'

/** Of what users set in a cluster and its members. */
export const clusterRevision = ({ name, members }: Pick<Cluster, 'name' | 'members'>): string =>
  digestOf([name, members.map(({ id, role, zone }) => [id, role, zone].join()).sort()])

export const roleRoutes =
  (service: RoleService, cluster: Pick<ClusterPort, 'get'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('PATCH /cluster/members/:id', {
      operationId: 'updateClusterMember',
      summary: 'Change the role or the zone of a member; only an empty host can become a witness',
      body: ClusterMemberUpdate,
      response: ClusterMember,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.set-role',
      servedBy: 'host',
      run: async ({ id, body, honourIfMatch, etag }) => {
        const { role, zone } = body
        const change = async () => {
          if (role !== undefined) await service.set(id, role)
          return { ...(role && { role }), ...(zone !== undefined && { zone: await service.setZone(id, zone) }) }
        }
        const stored = await honourIfMatch(async () => clusterRevision(await cluster.get()), change)
        const { name, members: listed } = await cluster.get()
        // The list of members follows the store a moment later.
        const members = listed.map(each => (each.id === id ? { ...each, ...stored } : each))
        const member = members.find(each => each.id === id)
        if (member === undefined) throw notFound('member', id)
        etag(clusterRevision({ name, members }))
        return member
      },
    })
  }
