import { useQuery } from '@tanstack/react-query'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { askEach, FRESH, ifSupported } from '../../plan/check.ts'
import { type Plan, vmStep } from '../../plan/plan.ts'
import { formatBytes, plural } from '../../util/units.ts'

/** Volumes that one task moves: the disks of a VM, or a single volume. */
export type Mover = { id: string; name: string; volumeIds: readonly string[] }

/** The plan for moving volumes to the pool `poolId`, which is empty until one is chosen. */
export function useDiskMove(movers: readonly Mover[], poolId: string) {
  const pool = useQuery(queries.pools()).data?.find(({ id }) => id === poolId)
  const query = useQuery({
    ...FRESH,
    enabled: poolId !== '',
    queryKey: ['plan', 'disks', movers, poolId],
    queryFn: ({ signal }) =>
      askEach(movers, async mover => {
        const disks = []
        for (const id of mover.volumeIds) {
          const { config } = await api('GET', '/volumes/{id}', { params: { id }, signal })
          if (config.poolId === poolId) continue
          const request = { params: { id }, query: { poolId }, signal }
          disks.push(await ifSupported(api('GET', '/volumes/{id}/move-preview', request)))
        }
        const bytes = disks.reduce((sum, disk) => sum + (disk?.usedBytes ?? 0), 0)
        return { ...mover, count: disks.length, bytes, obstacles: disks.flatMap(disk => disk?.obstacles ?? []) }
      }),
  })
  const judged = query.data ?? []
  const able = judged.filter(({ count, obstacles }) => count > 0 && obstacles.length === 0)
  const sum = (key: 'count' | 'bytes') => able.reduce((total, each) => total + each[key], 0)
  const isTooFull = pool !== undefined && sum('bytes') > pool.state.availableBytes
  const plan: Plan = {
    steps: [
      {
        kind: 'copy',
        title: `${plural(sum('count'), 'disk')} with ${formatBytes(sum('bytes'))} in use ${sum('count') === 1 ? 'is' : 'are'} moved to ${pool?.name}`,
        items: able.map(({ id, name }) => ({ id, name })),
      },
      vmStep(
        'keep',
        'has no disk to move',
        'have no disks to move',
        judged.filter(({ count }) => count === 0),
      ),
    ],
    findings: judged.flatMap(({ name, obstacles }) => obstacles.map(obstacle => ({ name, obstacle }))),
    warnings: isTooFull ? [`${pool.name} has only ${formatBytes(pool.state.availableBytes)} free.`] : [],
  }
  const isPartial = able.length > 0 && judged.some(({ obstacles }) => obstacles.length > 0)
  return {
    able,
    steps: plan.steps,
    /** Properties of the dialog. */
    dialog: {
      check: poolId === '' ? null : query,
      plan: query.data && plan,
      action: isPartial ? `Move ${able.length} of ${movers.length}` : 'Move',
      reason: poolId === '' ? 'Choose a pool' : able.length === 0 ? 'Nothing can be moved' : null,
    },
  }
}
