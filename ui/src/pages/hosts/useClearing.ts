import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import type { Started } from '../../plan/PlanDialog.tsx'
import { withOutcomes } from '../../plan/start-each.ts'
import { progressOf } from './maintenance-plan.ts'

/** Adds to the plan of a task that clears a host where each of its VMs is now. */
export function useClearing(hostId: string, started: Started | undefined): Started | undefined {
  const list = useQuery({ ...queries.vms(), enabled: started !== undefined }).data
  const hosts = useQuery({ ...queries.hosts(), enabled: started !== undefined }).data
  if (started === undefined) return undefined
  const isDown = hosts?.find(({ id }) => id === hostId)?.state.status === 'offline'
  const vms = new Map(list?.map(vm => [vm.id, vm]))
  const steps = started.steps.filter(({ kind }) => kind !== 'copy')
  return { ...started, steps: withOutcomes(steps, id => progressOf(vms.get(id), hostId, isDown)) }
}

/** All VMs, read again when a dialog opens. `data` is undefined until then. */
export function useCurrentVms(enabled = true) {
  const { data, error, refetch, isFetchedAfterMount } = useQuery({ ...queries.vms(), staleTime: 0, enabled })
  return { data: isFetchedAfterMount ? data : undefined, error, refetch }
}
