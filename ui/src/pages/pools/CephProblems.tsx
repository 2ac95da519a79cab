import type { CephCluster, Pool } from '../../../../mgmt/api-types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { lossWarning } from './ceph-warnings.ts'
import { poolApi } from './pool-api.ts'

const REPAIRS =
  'Damaged copies are replaced with intact ones, and a failed monitor on a running host is created again. VMs keep running.'

/** The problems of a Ceph pool, and their repair. */
export function CephProblems({ pool, cluster, denied }: { pool: Pool; cluster: CephCluster; denied: string | null }) {
  const { problems, disks, onlyMissingPercent } = cluster
  const repair = useAction({
    title: `Repair ${pool.name}`,
    run: (acceptLoss: boolean) => poolApi.repair(pool.id, acceptLoss),
    done: `Repairing ${pool.name}`,
    refresh: [['pools'], ['tasks']],
  })
  const ask = async () => {
    const losesData = onlyMissingPercent > 0 && disks.every(({ status }) => status !== 'missing')
    const yes = await confirm({
      title: `Repair ${pool.name}?`,
      message: losesData ? lossWarning(onlyMissingPercent) : REPAIRS,
      action: 'Repair',
      ...(losesData && { typeName: pool.name }),
    })
    if (yes) repair.mutate(losesData)
  }
  if (problems.length === 0) return <StateBadge tone="ok" label="Healthy: all data is fully replicated" />
  const button = (
    <Button size="sm" busy={repair.isPending} disabledReason={denied} onClick={() => void ask()}>
      Repair…
    </Button>
  )
  const first = problems.find(({ repairable }) => repairable)
  return problems.map(({ code, problem, advice, severity }) => (
    <Notice
      key={code}
      tone={severity === 'critical' ? 'bad' : 'warn'}
      title={problem}
      actions={code === first?.code ? button : undefined}
    >
      {advice}
    </Notice>
  ))
}
