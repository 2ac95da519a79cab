import { useQuery } from '@tanstack/react-query'
import { Bell, CircleCheck } from 'lucide-react'
import { useState } from 'react'
import { activeAlerts, endedAlerts } from '../../api/alert-queries.ts'
import type { Alert } from '../../api/types.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { AcknowledgeDialog } from './AcknowledgeDialog.tsx'
import { AlertList } from './AlertList.tsx'

const NONE_ACTIVE = (
  <EmptyState icon={<CircleCheck />} title="No active alerts">
    Hosts, disks, storage pools and virtual machines are monitored continuously.
  </EmptyState>
)
const NONE_ENDED = (
  <EmptyState icon={<Bell />} title="No resolved alerts">
    Resolved alerts are listed here for 30 days.
  </EmptyState>
)

/** Current and past problems of all hosts. */
export function AlertsPage() {
  usePage('Alerts')
  const [tab, setTab] = useSearchParam('tab', 'active')
  const [chosen, setChosen] = useState<Alert>()
  const tabs = [
    { id: 'active', label: 'Active', query: useQuery(activeAlerts()), empty: NONE_ACTIVE },
    { id: 'ended', label: 'Resolved', query: useQuery(endedAlerts()), empty: NONE_ENDED },
  ].map(({ id, label, query, empty }) => ({
    id,
    label,
    count: query.data?.length,
    content: (
      <QueryState query={query} what="the alerts">
        {alerts => <AlertList alerts={alerts} empty={empty} onAcknowledge={setChosen} />}
      </QueryState>
    ),
  }))
  return (
    <>
      <PageHeader
        title="Alerts"
        description="Problems on all hosts. An alert is resolved automatically when its cause is gone."
      />
      <Tabs label="Alerts" tabs={tabs} value={tab === 'ended' ? tab : 'active'} onChange={setTab} />
      {chosen && <AcknowledgeDialog alert={chosen} onClose={() => setChosen(undefined)} />}
    </>
  )
}
