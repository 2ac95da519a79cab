import type { ReactNode } from 'react'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { useRecommendationCount } from '../../api/placement-queries.ts'
import { useSearchParam } from '../../components/page.ts'
import { Tabs } from '../../ui/Tabs.tsx'
import { AvailableVersion } from '../hosts/updates/AvailableVersion.tsx'
import { BmcCard } from './bmc/BmcCard.tsx'
import { CertificatesCard } from './CertificatesCard.tsx'
import { FailoverCapacityCard } from './FailoverCapacityCard.tsx'
import { HighAvailabilityCard } from './HighAvailabilityCard.tsx'
import { JoinCodeCard } from './JoinCodeCard.tsx'
import { MembersCard } from './MembersCard.tsx'
import { MigrationCard } from './MigrationCard.tsx'
import { BalancingCard } from './placement/BalancingCard.tsx'
import { RulesCard } from './placement/RulesCard.tsx'
import { RollingCard } from './RollingCard.tsx'
import { StorageFencingCard } from './StorageFencingCard.tsx'
import { WitnessNotice } from './WitnessNotice.tsx'

const Cards = ({ children }: { children: ReactNode }) => <div className="flex flex-col gap-4 px-5 py-4">{children}</div>

/** The topics of the cluster page. A single host has only its summary. */
export function ClusterTabs({ cluster }: { cluster: Cluster }) {
  const [tab, setTab] = useSearchParam('tab', 'summary')
  const recommendations = useRecommendationCount()
  const summary = (
    <Cards>
      <WitnessNotice cluster={cluster} />
      <MembersCard cluster={cluster} />
      <JoinCodeCard isAlone={cluster.id === null} />
      {/* A reservation outlasts the other hosts. */}
      {cluster.members.length <= 1 && <StorageFencingCard cluster={cluster} />}
    </Cards>
  )
  if (cluster.id === null) return summary
  const ofSeveral = [
    {
      id: 'availability',
      label: 'High availability',
      content: (
        <Cards>
          <HighAvailabilityCard cluster={cluster} />
          <FailoverCapacityCard cluster={cluster} />
          <BmcCard cluster={cluster} />
          <StorageFencingCard cluster={cluster} />
        </Cards>
      ),
    },
    {
      id: 'balancing',
      label: 'Load balancing',
      count: recommendations || undefined,
      content: (
        <Cards>
          <BalancingCard cluster={cluster} />
          <RulesCard cluster={cluster} />
          <MigrationCard cluster={cluster} />
        </Cards>
      ),
    },
    {
      id: 'updates',
      label: 'Updates',
      content: (
        <Cards>
          <AvailableVersion />
          <RollingCard cluster={cluster} />
        </Cards>
      ),
    },
  ]
  const tabs = [
    { id: 'summary', label: 'Summary', content: summary },
    ...(cluster.members.length > 1 ? ofSeveral : []),
    {
      id: 'security',
      label: 'Certificates',
      content: (
        <Cards>
          <CertificatesCard cluster={cluster} />
        </Cards>
      ),
    },
  ]
  return (
    <Tabs label="Cluster" tabs={tabs} value={tabs.some(({ id }) => id === tab) ? tab : 'summary'} onChange={setTab} />
  )
}
