import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { PlacementRule, PlacementRuleCreate, PlacementRuleUpdate } from './affinity.schema.ts'
import type { AffinityService } from './affinity.service.ts'

/** Which VMs belong on the same host, on different ones, or on certain ones. */
export const affinityRoutes = (service: AffinityService): Routes =>
  resourceRoutes(service, {
    path: '/cluster/placement-rules',
    tag: 'cluster',
    item: PlacementRule,
    create: PlacementRuleCreate,
    update: PlacementRuleUpdate,
    sites: 'open',
    summaries: { list: 'List affinity rules and their violations' },
  })
