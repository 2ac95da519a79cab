import { useQuery } from '@tanstack/react-query'
import type { InTagProjects } from '../../../../mgmt/src/model/projects/tag-projects.rules.ts'
import { activeAlerts } from '../../api/alert-queries.ts'
import { queries } from '../../api/queries.ts'
import { nameIn } from '../../util/name-in.ts'
import { useTagProjectsText } from '../vms/TagProjectsField.tsx'

type Selection = Partial<Record<'hostIds' | 'vmIds' | 'poolIds' | 'alertIds' | 'tags', readonly string[]>> &
  InTagProjects

/** Names what a rule or silence selects; empty if it applies to everything. */
export function useSelectionText(): (selection: Selection) => string {
  const hosts = useQuery(queries.hosts()).data
  const vms = useQuery(queries.allVms()).data
  const pools = useQuery(queries.pools()).data
  const alerts = useQuery(activeAlerts()).data?.map(({ id, title }) => ({ id, name: title }))
  const inProjects = useTagProjectsText()
  return ({ hostIds = [], vmIds = [], poolIds = [], alertIds = [], tags = [], tagProjects }) =>
    [
      ...alertIds.map(id => nameIn(alerts, id, 'A resolved alert')),
      ...hostIds.map(id => nameIn(hosts, id)),
      ...vmIds.map(id => nameIn(vms, id)),
      ...poolIds.map(id => nameIn(pools, id)),
      ...tags.map(tag => `VMs tagged ${tag}${inProjects({ tags, tagProjects })}`),
    ].join(', ')
}
