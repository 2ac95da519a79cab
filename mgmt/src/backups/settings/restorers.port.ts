import type { PlacementRuleConfig } from '../../cluster/affinity/affinity.schema.ts'
import type { InProject } from '../../core/api/project-id.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import type { KindStore } from '../../core/kinds/kind-store.ts'
import type { NetworkCreate } from '../../network/network.schema.ts'
import type { SecurityGroupConfig } from '../../network/security/security-group.schema.ts'

interface Creator<Input> {
  create(input: Input): Promise<unknown>
}

/** The features whose settings a report can bring back. Each checks them as it checks a request. */
export interface Restorers {
  readonly folders: Creator<InProject & { id: string; name: string; config: { parentId: string | null } }>
  readonly affinityRules: Creator<{ id: string; name: string; config: PlacementRuleConfig }>
  readonly networks: Creator<NetworkCreate>
  readonly securityGroups: Pick<
    KindStore<SecurityGroupConfig, Resource<SecurityGroupConfig>>,
    'list' | 'create' | 'update'
  >
}
