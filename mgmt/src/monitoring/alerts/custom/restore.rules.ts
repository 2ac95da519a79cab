import { type Adapted, awaitedVms } from '../../../core/restore/references.rules.ts'
import type { Site } from '../../../core/restore/restorer.ts'
import { restoredTagProjects } from '../../../model/projects/tag-projects.rules.ts'
import type { AlertRuleConfig } from './alert-rule.schema.ts'

const count = ({ hostIds, poolIds, vmIds, tags }: AlertRuleConfig) => [hostIds, poolIds, vmIds, tags].flat().length

/** A restored rule watches those of its hosts and pools that are here, and all of its VMs. */
export function adaptAlertRule({ config: saved }: { config: AlertRuleConfig }, site: Site): Adapted<AlertRuleConfig> {
  const here = (kind: string, ids: readonly string[]) => ids.flatMap(id => site.idOf(kind, id) ?? [])
  const config = {
    ...saved,
    ...restoredTagProjects(saved, site),
    hostIds: here('hosts', saved.hostIds),
    poolIds: here('pools', saved.poolIds),
  }
  const isPartial = count(config) < count(saved)
  // With empty lists, it would watch everything.
  if (isPartial && count(config) === 0) return { obstacle: 'Nothing that it watches is here yet.' }
  return { config, notes: [isPartial && 'It only watches what is here.', awaitedVms(saved.vmIds, site)] }
}
