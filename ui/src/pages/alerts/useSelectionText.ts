import { useQuery } from '@tanstack/react-query'
import { activeAlerts } from '../../api/alert-queries.ts'
import { queries } from '../../api/queries.ts'

type Selection = Partial<Record<'hostIds' | 'vmIds' | 'poolIds' | 'alertIds' | 'tags', readonly string[]>>

/** Names what a rule or silence selects; empty if it applies to everything. */
export function useSelectionText(): (selection: Selection) => string {
  const lists = [useQuery(queries.hosts()).data, useQuery(queries.vms()).data, useQuery(queries.pools()).data]
  const alerts = useQuery(activeAlerts()).data
  const names = new Map(lists.flatMap(list => list?.map(({ id, name }) => [id, name] as const) ?? []))
  return ({ hostIds = [], vmIds = [], poolIds = [], alertIds = [], tags = [] }) =>
    [
      ...alertIds.map(id => alerts?.find(alert => alert.id === id)?.title ?? 'A resolved alert'),
      ...[...hostIds, ...vmIds, ...poolIds].map(id => names.get(id) ?? (lists.includes(undefined) ? '…' : '(deleted)')),
      ...tags.map(tag => `VMs tagged ${tag}`),
    ].join(', ')
}
