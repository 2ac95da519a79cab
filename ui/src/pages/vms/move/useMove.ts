import { useQuery } from '@tanstack/react-query'
import { runsVms } from '../../../../../mgmt/src/cluster/roles/role.rules.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import type { Vm } from '../../../api/types.ts'
import { useAction } from '../../../components/useAction.ts'
import { inBulk, reportBulk } from '../bulk.ts'
import { vmApi } from '../vm-api.ts'
import type { Candidate, MovePlan } from './move-plan.ts'

/** Whether there are other hosts that VMs could be migrated to. */
export function useHasOtherHosts(): boolean {
  const cluster = useQuery({ ...queries.cluster(), refetchInterval: false })
  return (cluster.data?.members.filter(runsVms).length ?? 0) > 1
}

/** The migration options of these VMs, read from their hosts a few at a time. */
export function useCandidates(vms: readonly Vm[]) {
  return useQuery({
    queryKey: ['vms', 'move-options', vms.map(vm => vm.id)],
    queryFn: async ({ signal }) => {
      const found = new Map<string, Candidate>()
      const { failed } = await inBulk(vms, async vm => {
        const options = await api('GET', '/vms/{id}/move-options', { params: { id: vm.id }, signal })
        found.set(vm.id, { vm, options })
      })
      const [first] = failed
      if (first !== undefined && found.size === 0) throw new Error(first.message)
      return vms.flatMap(vm => found.get(vm.id) ?? [])
    },
    staleTime: 0,
    gcTime: 0,
  })
}

/** Queues the migrations in order: the placement of each considers those before it. */
export function useMove(onDone: () => void) {
  return useAction({
    title: 'Migrate',
    run: async ({
      plan: { able, live, poolId },
      hostId,
      start,
      bandwidth,
    }: {
      plan: MovePlan
      hostId: string | null
      start: boolean
      /** In MiB/s; the cluster's limit applies without it. */
      bandwidth: number | undefined
    }) => {
      const move = async (candidate: Candidate) => {
        const { vm, options } = candidate
        const isLive = live.includes(candidate)
        return await vmApi.migrate(vm.id, {
          ...(hostId !== null && { hostId }),
          ...(options.copies.length > 0 && poolId !== null && { poolId }),
          ...(bandwidth !== undefined && { bandwidthMiBPerSecond: bandwidth }),
          ...(isLive ? { live: true } : { start, shutDown: vm.state.power === 'running' }),
        })
      }
      const [only] = able
      // With a single VM, the dialog stays open and shows why it was refused.
      if (only !== undefined && able.length === 1) return await move(only)
      const moves = able.map(candidate => ({ candidate, name: candidate.vm.name }))
      reportBulk(await inBulk(moves, ({ candidate }) => move(candidate), 1), 'Moving')
    },
    refresh: [['vms'], ['tasks']],
    onSuccess: onDone,
    quiet: true,
  })
}
