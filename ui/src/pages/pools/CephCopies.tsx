import type { CephCluster, Pool } from '../../../../mgmt/api-types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { copiesWarning, THREE_ON_TWO } from './ceph-warnings.ts'
import { poolApi } from './pool-api.ts'
import { useCephWitness } from './useCephWitness.ts'

/** Warns of a Ceph pool with too few copies, and adds more. */
export function CephCopies({ pool, cluster, denied }: { pool: Pool; cluster: CephCluster; denied: string | null }) {
  const witness = useCephWitness()
  const hasTwoSides = cluster.hosts.some(({ hostId }) => hostId === witness?.id)
  const wanted = hasTwoSides && cluster.copies > 1 ? 4 : cluster.copies + 1
  const increase = useAction({
    title: `Keep ${wanted} copies`,
    run: () => poolApi.increaseCopies(pool.id, wanted),
    done: 'Creating the additional copies',
    refresh: [['pools'], ['tasks']],
  })
  const warning = hasTwoSides && cluster.copies === 3 ? THREE_ON_TWO : copiesWarning(cluster.copies)
  if (warning === undefined) return null
  const ask = async () => {
    const yes = await confirm({
      title: `Keep ${wanted} copies?`,
      message: `The capacity of the pool shrinks by ${Math.round(100 - (100 * cluster.copies) / wanted)} %. VMs keep running while the copies are created, which can take hours. The number cannot be reduced again.`,
      action: 'Increase',
    })
    if (yes) increase.mutate()
  }
  const tooFew = cluster.disks.length < wanted ? 'Add a disk first' : null
  return (
    <Notice
      tone="warn"
      actions={
        <Button size="sm" busy={increase.isPending} disabledReason={denied ?? tooFew} onClick={() => void ask()}>
          Keep {wanted} copies…
        </Button>
      }
    >
      {warning}
    </Notice>
  )
}
