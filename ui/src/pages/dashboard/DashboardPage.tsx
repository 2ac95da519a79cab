import { useQuery } from '@tanstack/react-query'
import { Plus, Upload } from 'lucide-react'
import { runsVms } from '../../../../mgmt/src/cluster/roles/role.rules.ts'
import { queries } from '../../api/queries.ts'
import { ButtonLink } from '../../components/Link.tsx'
import { LoadCharts } from '../../components/load/LoadCharts.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { SinceLastVisit } from '../timeline/SinceLastVisit.tsx'
import { AlertsCard } from './AlertsCard.tsx'
import { CapacityCard } from './CapacityCard.tsx'
import { FirstSteps } from './FirstSteps.tsx'
import { HostPicker } from './HostPicker.tsx'
import { VmsCard } from './VmsCard.tsx'

const CHART_SECONDS = 600

/** Overview of the installation, or the first steps while it is empty. */
export function DashboardPage() {
  usePage('Dashboard')
  const hosts = useQuery(queries.hosts())
  const vms = useQuery(queries.vms()).data
  const images = useQuery(queries.images()).data
  const pools = useQuery(queries.pools()).data ?? []
  return (
    <>
      <PageHeader
        title="Dashboard"
        actions={
          <>
            <ButtonLink href={paths.images()} icon={<Upload />}>
              Upload an image
            </ButtonLink>
            <ButtonLink href={paths.vmCreate()} variant="primary" icon={<Plus />}>
              Create VM
            </ButtonLink>
          </>
        }
      />
      <div className="flex flex-col gap-4 px-5 pb-6">
        <AlertsCard />
        {vms?.length === 0 && images && <FirstSteps hasImage={images.length > 0} />}
        <QueryState query={hosts} what="the hosts">
          {list => (
            <>
              <div className="grid gap-4 lg:grid-cols-3">
                <VmsCard />
                <CapacityCard hosts={list.filter(({ state }) => runsVms(state))} pools={pools} />
              </div>
              <HostPicker hosts={list}>
                {host => (
                  <div className="grid gap-4 md:grid-cols-2">
                    <LoadCharts
                      key={host.id}
                      subjects={[{ kind: 'hosts', id: host.id, name: host.name }]}
                      memory={host.state.memoryBytes}
                      range={{ seconds: CHART_SECONDS }}
                      which={['cpu', 'memory', 'disk', 'network']}
                    />
                  </div>
                )}
              </HostPicker>
            </>
          )}
        </QueryState>
        <SinceLastVisit />
      </div>
    </>
  )
}
