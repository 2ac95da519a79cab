import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { AddHostDialog } from './AddHostDialog.tsx'
import { BmcCard } from './bmc/BmcCard.tsx'
import { CertificatesCard } from './CertificatesCard.tsx'
import { FailoverCapacityCard } from './FailoverCapacityCard.tsx'
import { FoundHosts } from './FoundHosts.tsx'
import { HighAvailabilityCard } from './HighAvailabilityCard.tsx'
import { JoinCodeCard } from './JoinCodeCard.tsx'
import { LevelNotice } from './LevelNotice.tsx'
import { MembersCard } from './MembersCard.tsx'
import { MigrationCard } from './MigrationCard.tsx'
import { BalancingCard } from './placement/BalancingCard.tsx'
import { RulesCard } from './placement/RulesCard.tsx'
import { ReadOnlyNotice } from './ReadOnlyNotice.tsx'
import { RenameDialog } from './RenameDialog.tsx'
import { RollingCard } from './RollingCard.tsx'
import { WitnessNotice } from './WitnessNotice.tsx'

/** The cluster: its members, the effect of a failure of one, and adding and removing hosts. */
export function ClusterPage() {
  usePage('Cluster', [{ label: 'Hosts', href: paths.hosts() }])
  const query = useQuery(queries.cluster())
  const denied = useDenied('settings:write')
  const [open, setOpen] = useState<'add' | 'rename'>()
  const close = () => setOpen(undefined)
  return (
    <QueryState query={query} what="the cluster" page>
      {cluster => (
        <>
          <PageHeader
            title={cluster.id === null ? 'Cluster' : cluster.name}
            actions={
              <>
                {cluster.id !== null && (
                  <Button disabledReason={denied ?? cluster.readOnlyReason} onClick={() => setOpen('rename')}>
                    Rename
                  </Button>
                )}
                <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setOpen('add')}>
                  Add host
                </Button>
              </>
            }
          />
          <FoundHosts />
          <div className="flex flex-col gap-4 px-5 py-4">
            <ReadOnlyNotice cluster={cluster} />
            {cluster.notice !== null && <Notice tone="warn">{cluster.notice}</Notice>}
            <LevelNotice />
            <WitnessNotice cluster={cluster} />
            <MembersCard cluster={cluster} />
            {cluster.members.length > 1 && <RulesCard cluster={cluster} />}
            {cluster.members.length > 1 && <HighAvailabilityCard cluster={cluster} />}
            {cluster.members.length > 1 && <BmcCard cluster={cluster} />}
            {cluster.members.length > 1 && <FailoverCapacityCard cluster={cluster} />}
            {cluster.members.length > 1 && <BalancingCard cluster={cluster} />}
            {cluster.members.length > 1 && <MigrationCard cluster={cluster} />}
            {cluster.members.length > 1 && <RollingCard cluster={cluster} />}
            {cluster.id !== null && <CertificatesCard cluster={cluster} />}
            <JoinCodeCard isAlone={cluster.id === null} />
          </div>
          {open === 'add' && <AddHostDialog onClose={close} />}
          {open === 'rename' && <RenameDialog cluster={cluster} onClose={close} />}
        </>
      )}
    </QueryState>
  )
}
