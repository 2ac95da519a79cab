import { referTo } from '../../../core/kinds/references.ts'
import { succeeds } from '../../../core/lib/succeeds.ts'
import { takeoverStore } from '../../recovery-plans/takeover.store.ts'
import { sameName } from '../../standby/standby.rules.ts'
import { MAX_NETWORK_MAPPINGS, type StandbyVmConfig } from '../../standby/standby.schema.ts'
import type { ReplicationContext } from '../replication.context.ts'

type Seed = Pick<StandbyVmConfig, 'networkMappings'> & { vmId: string; siteId: string | null }

/** The settings of the standby that a VM has failed over from. `networkMappings` lead to the networks that it is on. */
export async function formerSettings(
  { core }: ReplicationContext,
  { vmId, siteId, networkMappings }: Seed,
): Promise<Partial<StandbyVmConfig>> {
  const takeover = await takeoverStore(core).ofVm(vmId)
  if (takeover?.siteId !== siteId || takeover.settings === undefined) return {}
  const { projectMappings, securityGroupMappings, ...settings } = takeover.settings

  /** Nothing has kept the targets of the mappings from being deleted meanwhile. */
  const existing = async <F extends string, T extends Record<F, string | null>>(all: T[], field: F, kind: string) => {
    const kept: T[] = []
    for (const mapping of all) {
      const id = mapping[field]
      if (id === null || (await succeeds(referTo(core.store, kind, id, field)))) kept.push(mapping)
    }
    return kept
  }
  const former = await existing(settings.networkMappings, 'networkId', 'networks')
  // New addresses only fit the network that they were chosen for.
  const networks = [...former.filter(({ addresses }) => addresses), ...networkMappings, ...former]
  return {
    ...settings,
    networkMappings: networks
      .filter((mapping, at) => at === networks.findIndex(({ from }) => sameName(from, mapping.from)))
      .slice(0, MAX_NETWORK_MAPPINGS),
    ...(projectMappings && { projectMappings: await existing(projectMappings, 'projectId', 'projects') }),
    ...(securityGroupMappings && {
      securityGroupMappings: await existing(securityGroupMappings, 'securityGroupId', 'security-groups'),
    }),
  }
}
