import { useQuery } from '@tanstack/react-query'
import { ListOrdered, Plus } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { standbyQueries } from '../backups/standby/standby-queries.ts'
import { EditPlan } from './EditPlan.tsx'
import { PlanCard } from './PlanCard.tsx'
import { planQueries } from './plan-queries.ts'

export function PlansTab() {
  const query = useQuery(planQueries.list())
  const standbys = useQuery(standbyQueries.list()).data ?? []
  const denied = useDenied('backups:write')
  const [isCreating, setCreating] = useState(false)
  const noStandby = standbys.length === 0 ? 'Replicate a VM to this site, or create a standby VM, first' : null
  const create = (
    <Button icon={<Plus />} disabledReason={denied ?? noStandby} onClick={() => setCreating(true)}>
      Create recovery plan
    </Button>
  )
  return (
    <div className="h-full overflow-y-auto p-5">
      <QueryState query={query} what="the recovery plans">
        {plans =>
          plans.length === 0 ? (
            <EmptyState icon={<ListOrdered />} title="No recovery plans" actions={create}>
              A plan starts the standby VMs of this site in order, for a test or a failover. Create it at the site that
              takes over. <TextLink href={paths.help('recovery-plans')}>About recovery plans</TextLink>
            </EmptyState>
          ) : (
            <div className="flex flex-col gap-3">
              <div className="flex justify-end">{create}</div>
              {plans.toSorted(byName).map(plan => (
                <PlanCard key={plan.id} plan={plan} standbys={standbys} />
              ))}
            </div>
          )
        }
      </QueryState>
      {isCreating && <EditPlan standbys={standbys} onClose={() => setCreating(false)} />}
    </div>
  )
}
