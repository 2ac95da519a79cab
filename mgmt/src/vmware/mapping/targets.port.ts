import type { PlacementRuleConfig } from '../../cluster/affinity/affinity.schema.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import type { ResourceService } from '../../core/kinds/resource.service.ts'
import type { ResourcePoolConfig } from '../../model/resource-pools/resource-pool.schema.ts'
import type { NetworkConfig, NetworkCreate } from '../../network/network.schema.ts'

type Target<C> = Pick<ResourceService<C, Resource<C>, unknown>, 'list' | 'create' | 'update'>

/** The resources that a mapping creates, through the services that validate them. */
export interface MappingTargets {
  readonly networks: { create(input: NetworkCreate): Promise<Resource<{ network: NetworkConfig }>> }
  readonly folders: Target<{ parentId: string | null }>
  readonly resourcePools: Target<ResourcePoolConfig>
  readonly affinityRules: Target<PlacementRuleConfig>
}
