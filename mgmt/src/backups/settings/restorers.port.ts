import type { AccessRoleConfig, Grant, GrantConfig, UserGroupConfig } from '../../access/grants/grant.schema.ts'
import type { AlertRuleConfig } from '../../alerts/custom/alert-rule.schema.ts'
import type { User } from '../../auth/user.schema.ts'
import type { PlacementRuleConfig } from '../../cluster/affinity/affinity.schema.ts'
import type { InProject } from '../../core/api/project-id.ts'
import type { SystemSetting } from '../../core/api/system-setting.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import type { KindStore } from '../../core/kinds/kind-store.ts'
import type { NetworkCreate } from '../../network/network.schema.ts'
import type { RouterConfig } from '../../network/routers/router.schema.ts'
import type { VpnCreate } from '../../network/routers/vpn/request.schema.ts'
import type { VpnConfig } from '../../network/routers/vpn/vpn.schema.ts'
import type { SecurityGroupConfig } from '../../network/security/security-group.schema.ts'
import type { ChannelConfig } from '../../notifications/channel.schema.ts'
import type { ResourcePoolConfig } from '../../vms/resource-pools/resource-pool.schema.ts'
import type { SnapshotSchedule } from '../../vms/schedule/schedule.schema.ts'

interface Creator<Input> {
  create(input: Input): Promise<unknown>
}

type Store<C> = Pick<KindStore<C, Resource<C>>, 'list' | 'create' | 'update'>

export interface AccessRestorers {
  readonly users: { list(): User[]; restore(user: Omit<User, 'source' | 'twoFactor'>): Promise<unknown> }
  readonly roles: Store<AccessRoleConfig>
  readonly userGroups: Store<UserGroupConfig>
  readonly grants: Store<GrantConfig>
  readonly systemSettings: readonly SystemSetting[]
  describedGrants(): Promise<Grant[]>
}

/** The features whose settings a report can bring back. Each checks them as it checks a request. */
export interface Restorers extends AccessRestorers {
  readonly folders: Creator<InProject & { id: string; name: string; config: { parentId: string | null } }>
  readonly affinityRules: Creator<{ id: string; name: string; config: PlacementRuleConfig }>
  readonly networks: { create(input: NetworkCreate): Promise<{ id: string }> }
  readonly securityGroups: Store<SecurityGroupConfig>
  readonly routers: Store<RouterConfig>
  readonly vpns: Creator<VpnCreate> & { list(): Promise<Resource<VpnConfig>[]> }
  readonly channels: Store<ChannelConfig>
  readonly snapshotSchedules: {
    all(): Promise<Map<string, SnapshotSchedule>>
    set(vmId: string, schedule: SnapshotSchedule, revision: number): Promise<void>
  }
  readonly resourcePools: Store<ResourcePoolConfig>
  readonly alertRules: Store<AlertRuleConfig>
}
