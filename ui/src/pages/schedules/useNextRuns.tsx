import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { scheduledVms } from '../../../../mgmt/src/vms/schedule/schedule.rules.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { TextLink } from '../../components/Link.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { useFolders } from '../vms/folders/useFolders.ts'
import { ACTIONS, schedulesQuery } from './schedules.ts'

/** A line for the next run of each schedule that selects a VM, the earliest first. */
export function useNextRuns(vm: Vm) {
  const schedules = useQuery({ ...schedulesQuery(), enabled: useMayEverywhere('vms:read') }).data ?? []
  const folders = useFolders()
  return schedules
    .filter(({ config, state }) => state.problem === null && scheduledVms(config, [vm], folders).length > 0)
    .flatMap(({ state: { nextAt }, ...schedule }) => (nextAt === null ? [] : { ...schedule, nextAt }))
    .sort((a, b) => a.nextAt.localeCompare(b.nextAt))
    .map(({ id, name, config, nextAt }) => (
      <span key={id} className="block">
        {ACTIONS[config.action].label} on {formatDateTime(nextAt)} (<TextLink href={paths.schedules()}>{name}</TextLink>
        )
      </span>
    ))
}
