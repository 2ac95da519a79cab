import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../../mgmt/src/model/members/role.rules.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { askEach, FRESH } from '../../../plan/check.ts'
import type { PlanStep } from '../../../plan/plan.ts'
import { startEach, withOutcomes } from '../../../plan/start-each.ts'
import { vmApi } from '../vm-api.ts'
import type { Candidate, MovePlan } from './move-plan.ts'

/** Whether there are other hosts that VMs could be migrated to. */
export function useHasOtherHosts(): boolean {
  const cluster = useQuery({ ...queries.cluster(), refetchInterval: false })
  return (cluster.data?.members.filter(runsVms).length ?? 0) > 1
}

/** These VMs as they are now, with their migration options. */
export function useCandidates(vms: readonly Pick<Vm, 'id'>[], enabled: boolean) {
  return useQuery({
    ...FRESH,
    enabled,
    queryKey: ['plan', 'migration', vms.map(vm => vm.id)],
    queryFn: ({ signal }) =>
      askEach(vms, async ({ id }): Promise<Candidate> => {
        const request = { params: { id }, signal }
        const vm = await api('GET', '/vms/{id}', request)
        return { vm, options: await api('GET', '/vms/{id}/move-options', request) }
      }),
    // A VM can be migrated as soon as its task has ended.
    refetchInterval: ({ state }) => (state.data?.some(({ vm }) => vm.state.taskId !== null) ? 2000 : false),
  })
}

type Wanted = {
  plan: MovePlan
  steps: readonly PlanStep[]
  hostId: string | null
  start: boolean
  /** In MiB/s; the cluster's limit applies without it. */
  bandwidth: number | undefined
  postCopy: boolean
}

/** Queues the migrations in order: the placement of each considers those before it. */
export function useMove() {
  return useAction({
    title: 'Migrate',
    run: async ({ plan: { able, live, poolId }, steps, hostId, start, bandwidth, postCopy }: Wanted) => {
      const moves = able.map(candidate => ({ ...candidate, id: candidate.vm.id, isLive: live.includes(candidate) }))
      const outcomes = await startEach(moves, ({ vm, options, isLive }) =>
        vmApi.migrate(vm.id, {
          ...(hostId !== null && { hostId }),
          ...(options.copies.length > 0 && poolId !== null && { poolId }),
          ...(bandwidth !== undefined && { bandwidthMiBPerSecond: bandwidth }),
          ...(isLive
            ? { live: true, ...(postCopy && { postCopy }) }
            : { start, shutDown: vm.state.power === 'running' }),
        }),
      )
      return { steps: withOutcomes(steps, id => outcomes.get(id)) }
    },
    refresh: [['vms'], ['tasks']],
    quiet: true,
  })
}
