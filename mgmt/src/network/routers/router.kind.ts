import { ApiError } from '../../core/api/errors.ts'
import { inProjectOf } from '../../core/api/project-id.ts'
import { defineKind } from '../../core/kinds/declarations.ts'
import { RouterConfig } from './router.schema.ts'

export const routerKind = defineKind({
  name: 'routers',
  noun: 'router',
  // A host that left with a copy would use the same external addresses as the cluster.
  scope: 'cluster',
  restore: 'on-request',
  config: RouterConfig,
  permissions: { read: 'networks:read', write: 'networks:write' },
  usage: { addresses: () => 1 },
  usedBy: { kind: 'vms', ids: config => config.floatingIps.flatMap(({ vmId }) => vmId ?? []) },
  protects: 'nothing',
  inUse: (name, usedBy) =>
    new ApiError('in_use', `"${name}" has the VPN "${usedBy[0]?.name}". Delete the VPN first.`, {
      details: { usedBy },
    }),
  references: {
    networkIds: { to: 'networks', ids: config => [...config.networkIds, config.uplink?.networkId] },
    projectId: { to: 'projects', ids: config => config.loadBalancers.map(each => inProjectOf(each).projectId) },
    vmId: {
      to: 'vms',
      ids: config => [...config.floatingIps, ...config.portForwards].map(({ vmId }) => vmId),
      weak: true,
    },
  },
})
