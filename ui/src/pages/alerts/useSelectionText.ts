import { useQuery } from '@tanstack/react-query'
import type { InTagProjects } from '../../../../mgmt/src/model/projects/tag-projects.rules.ts'
import { activeAlerts } from '../../api/alert-queries.ts'
import { queries } from '../../api/queries.ts'
import { useTagProjectsText } from '../vms/TagProjectsField.tsx'

type Selection = Partial<Record<'hostIds' | 'vmIds' | 'poolIds' | 'alertIds' | 'tags', readonly string[]>> &
  InTagProjects

/** Names what a rule or silence selects; empty if it applies to everything. */
export function useSelectionText(): (selection: Selection) => string {
  const lists = [useQuery(queries.hosts()).data, useQuery(queries.allVms()).data, useQuery(queries.pools()).data]
  const alerts = useQuery(activeAlerts()).data
  const names = new Map(lists.flatMap(list => list?.map(({ id, name }) => [id, name] as const) ?? []))
  const inProjects = useTagProjectsText()
  return ({ hostIds = [], vmIds = [], poolIds = [], alertIds = [], tags = [], tagProjects }) =>
    [
      ...alertIds.map(id => alerts?.find(alert => alert.id === id)?.title ?? 'A resolved alert'),
      ...[...hostIds, ...vmIds, ...poolIds].map(id => names.get(id) ?? (lists.includes(undefined) ? '…' : '(deleted)')),
      ...tags.map(tag => `VMs tagged ${tag}${inProjects({ tags, tagProjects })}`),
    ].join(', ')
}
