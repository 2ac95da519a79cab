import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { readItems } from '../../api/query.ts'
import { TextLink } from '../../components/Link.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { ACTIONS } from './schedules.ts'

/** The next run of each schedule that selects a VM, the earliest first. */
export function useScheduledRuns({ id, projectId, config: { tags, folderId }, state }: Vm) {
  const key = ['schedules', 'list', 'runs', id, projectId, tags, folderId]
  // Members get no events of schedules.
  const query = { ...readItems(key, '/vms/{id}/scheduled-runs', { params: { id } }), refetchInterval: 60_000 }
  // Only its host knows them.
  const enabled = state.power !== 'unknown'
  return useQuery({ ...query, enabled }).data
}

/** A line for each of these runs. */
export function useNextRuns(vm: Vm) {
  return (useScheduledRuns(vm) ?? []).map(({ action, at, scheduleName }) => (
    <span key={`${scheduleName} ${action} ${at}`} className="block">
      {ACTIONS[action].label} on {formatDateTime(at)}
      {scheduleName && (
        <>
          {' '}
          (<TextLink href={paths.schedules()}>{scheduleName}</TextLink>)
        </>
      )}
    </span>
  ))
}
