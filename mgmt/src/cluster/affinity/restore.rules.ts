import { type Adapted, awaitedVms } from '../../core/restore/references.rules.ts'
import { entriesOf, readable, SavedName } from '../../core/restore/report.rules.ts'
import type { Site } from '../../core/restore/restorer.ts'
import { restoredTagProjects } from '../../model/projects/tag-projects.rules.ts'
import type { PlacementRuleConfig } from './affinity.schema.ts'

/** A restored rule needs all of its hosts. */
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
  return {
    config: { ...config, ...restoredTagProjects(config, site), hostIds },
    notes: [awaitedVms(config.vmIds, site)],
  }
}
