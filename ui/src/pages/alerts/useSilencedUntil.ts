import { useQuery } from '@tanstack/react-query'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { covers } from '../../../../mgmt/src/model/alerts/silence.rules.ts'
import { silences } from '../../api/alert-queries.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'

/** When the last silence that covers an active alert ends. Members of projects see no silences. */
export function useSilencedUntil(alert: Alert): string | undefined {
  const enabled = useMayEverywhere('hosts:read') && alert.endedAt === null
  // The page reads them again, not each of its rows.
  const all = useQuery({ ...silences(), enabled, refetchInterval: false }).data ?? []
  const active = all.flatMap(({ config, state }) => (enabled && state.status === 'active' ? config : []))
  const { kind, id } = alert.resource
  const vm = useQuery({ ...queries.vm(id), enabled: kind === 'vms' && active.some(({ tags }) => tags.length > 0) }).data
  const tagged = { ...alert, projectId: vm?.projectId, tags: vm?.config.tags ?? [] }
  return active
    .flatMap(silence => (covers(silence, tagged) ? silence.endsAt : []))
    .sort((a, b) => Date.parse(a) - Date.parse(b))
    .at(-1)
}
