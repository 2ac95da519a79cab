import { useQuery } from '@tanstack/react-query'
import { Plus, Upload } from 'lucide-react'
import { useDeferredValue, useMemo } from 'react'
import type { ClusterMap, MapHost, Recommendation } from '../../../../mgmt/api-types.ts'
import { clusterMap } from '../../api/map-queries.ts'
import { balancing } from '../../api/placement-queries.ts'
import { queries } from '../../api/queries.ts'
import { ButtonLink } from '../../components/Link.tsx'
import { LoadCharts } from '../../components/load/LoadCharts.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { SinceLastVisit } from '../timeline/SinceLastVisit.tsx'
import { AlertsCard } from './AlertsCard.tsx'
import { FirstSteps } from './FirstSteps.tsx'
import { MapView } from './map/MapView.tsx'
import { byName } from './map/tiles.ts'
import { useStrains } from './map/useStrains.ts'
import { RecommendationsCard } from './RecommendationsCard.tsx'
import { ResourceCards } from './ResourceCards.tsx'
import { UnsafeDefaultsCard } from './UnsafeDefaultsCard.tsx'
import { VerdictCard } from './VerdictCard.tsx'

const CHART_SECONDS = 600
const NONE: readonly Recommendation[] = []

/** A standalone host leaves space for its charts. */
function LoadOfHost({ host: { id, name, memoryBytes } }: { host: MapHost }) {
  return (
    <section aria-label={`Load of ${name}`} className="grid gap-3 md:grid-cols-2">
      <LoadCharts
        subjects={[{ kind: 'hosts', id, name }]}
        memory={memoryBytes}
        range={{ seconds: CHART_SECONDS }}
        which={['cpu', 'memory', 'disk', 'network']}
      />
    </section>
  )
}

function Overview({ map }: { map: ClusterMap }) {
  // Thousands of tiles are updated in the background, between frames.
  const shown = useDeferredValue(map)
  const strains = useStrains()
  const hosts = useMemo(() => shown.hosts.toSorted((a, b) => byName(a.name, b.name)), [shown])
  const isEmpty = hosts.every(({ vms }) => vms.length === 0)
  const images = useQuery({ ...queries.images(), enabled: isEmpty }).data
  const planned = useQuery({ ...balancing(), enabled: hosts.length > 1, select: ({ state }) => state.recommendations })
  const recommendations = planned.data ?? NONE
  return (
    <>
      <VerdictCard hosts={hosts} slowVms={strains.size} />
      <AlertsCard />
      <UnsafeDefaultsCard />
      {isEmpty && images && <FirstSteps hasImage={images.length > 0} />}
      <RecommendationsCard recommendations={recommendations} />
      {(hosts.length > 1 || !isEmpty) && <MapView hosts={hosts} strains={strains} recommendations={recommendations} />}
      <ResourceCards hosts={hosts} />
      {hosts.length === 1 && hosts[0] && <LoadOfHost host={hosts[0]} />}
      <SinceLastVisit />
    </>
  )
}

/** A verdict and a map of the installation, or the first steps while it is empty. */
export function DashboardPage() {
  usePage('Dashboard')
  const map = useQuery(clusterMap())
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
      <div className="flex flex-col gap-3 px-5 pb-6">
        <QueryState query={map} what="the map">
          {data => <Overview map={data} />}
        </QueryState>
      </div>
    </>
  )
}
