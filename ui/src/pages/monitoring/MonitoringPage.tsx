import { useQuery } from '@tanstack/react-query'
import { vmLoads } from '../../api/monitoring-queries.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { HeatMapCard } from './HeatMapCard.tsx'
import { PoolForecasts } from './PoolForecasts.tsx'
import { SlowVms } from './SlowVms.tsx'
import { TopVms } from './TopVms.tsx'

/** Which VMs are slow or busy, when that was, and when the pools will be full. */
export function MonitoringPage() {
  usePage('Monitoring')
  const loads = useQuery(vmLoads())
  return (
    <>
      <PageHeader title="Monitoring" />
      <div className="@container flex shrink-0 flex-col gap-4 px-5 pb-5">
        <QueryState query={loads} what="the load of the VMs">
          {all => (
            <>
              <SlowVms loads={all} />
              <TopVms loads={all} />
            </>
          )}
        </QueryState>
        <HeatMapCard target="hosts" title="Hosts over time" />
        <HeatMapCard target="vms" title="VMs over time" />
        <PoolForecasts />
      </div>
    </>
  )
}
