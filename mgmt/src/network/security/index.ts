import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import type { IsolatedNetworks } from '../index.ts'
import { createOvnFilter } from './filter.driver.ovn.ts'
import { createSimFilter } from './filter.driver.sim.ts'
import { securityRoutes } from './security.routes.ts'
import { createSecurityService, type SecurityService } from './security.service.ts'
import { securityGroupRestorer } from './security-group.restore.ts'
import { SecurityGroup } from './security-group.schema.ts'
import { createSecurityGroupService } from './security-group.service.ts'
import { SecurityGroupCreate, SecurityGroupUpdate } from './security-input.schema.ts'

/** The API of security groups. `networks` enforces them, together with the overlay networks. */
export function securityGroupsFeature(
  { core, sim }: FeatureContext,
  ports: Ports,
  networks: IsolatedNetworks,
): Feature<SecurityService> {
  const { checkDeletion, ...groups } = createSecurityGroupService(core)
  const service = createSecurityService(core, sim ? createSimFilter() : createOvnFilter(), networks, ports)
  const api = {
    item: SecurityGroup,
    create: SecurityGroupCreate,
    update: SecurityGroupUpdate,
    sites: 'open',
    members: {
      list: 'any',
      create: 'new',
      get: 'resource',
      update: 'resource',
      delete: 'resource',
      shows: 'security-groups',
    },
    checkDeletion,
    previewsDeletion: true,
  } as const
  return {
    service,
    restorers: [securityGroupRestorer(groups)],
    routes: [resourceRoutes(groups, api), securityRoutes(service)],
    supportData: { 'security-groups': () => groups.list() },
  }
}
