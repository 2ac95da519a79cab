import type { Adapted } from '../../core/restore/references.rules.ts'
import { entriesOf, leftOut, readable, SavedName } from '../../core/restore/report.rules.ts'
import type { Site } from '../../core/restore/restorer.ts'
import type { PlacementRuleConfig } from './affinity.schema.ts'

/** A restored rule needs all of its hosts, and applies to those of its VMs that are here. */
export function adaptAffinityRule(
  { config }: { config: PlacementRuleConfig },
  site: Site,
): Adapted<PlacementRuleConfig> {
  if (site.hosts.length < 2) return { obstacle: 'Affinity rules require a cluster. Add a host first.' }
  const absent = config.hostIds.find(id => site.idOf('hosts', id) === undefined)
  if (absent !== undefined) {
    const host = readable(entriesOf(site.report, 'host-names'), SavedName).find(({ id }) => id === absent)
    return { obstacle: `There is no host named ${host?.name ?? absent}.` }
  }
  const hostIds = config.hostIds.flatMap(id => site.idOf('hosts', id) ?? [])
  const vmIds = config.vmIds.filter(id => site.idOf('vms', id))
  if (config.tags.length === 0 && vmIds.length < (config.type === 'hosts' ? 1 : 2))
    return { obstacle: 'Restore its VMs first.' }
  return { config: { ...config, vmIds, hostIds }, notes: [leftOut(config.vmIds.length - vmIds.length, 'VM')] }
}
