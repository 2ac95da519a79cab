import { useQuery } from '@tanstack/react-query'
import { Bell, CircleCheck } from 'lucide-react'
import { useState } from 'react'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { activeAlerts, endedAlerts, silences } from '../../api/alert-queries.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { AcknowledgeDialog } from './AcknowledgeDialog.tsx'
import { AlertList } from './AlertList.tsx'
import { ChannelsTab } from './channels/ChannelsTab.tsx'
import { RulesTab } from './rules/RulesTab.tsx'
import { SilenceDialog } from './silences/SilenceDialog.tsx'
import { SilencesTab } from './silences/SilencesTab.tsx'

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
  const [silenced, setSilenced] = useState<Alert>()
  const inEffect = useQuery(silences()).data?.filter(({ state }) => state.status === 'active').length
  const seesHosts = useMayEverywhere('hosts:read')
  const seesChannels = useDenied('settings:read') === null
  const lists = [
    { id: 'active', label: 'Active', query: useQuery(activeAlerts()), empty: NONE_ACTIVE },
    { id: 'ended', label: 'Resolved', query: useQuery(endedAlerts()), empty: NONE_ENDED },
  ].map(({ id, label, query, empty }) => ({
    id,
    label,
    count: query.data?.length,
    content: (
      <QueryState query={query} what="the alerts">
        {alerts => <AlertList alerts={alerts} empty={empty} onAcknowledge={setChosen} onSilence={setSilenced} />}
      </QueryState>
    ),
  }))
  const tabs = !seesHosts
    ? lists
    : [
        ...lists,
        { id: 'rules', label: 'Rules', content: <RulesTab /> },
        ...(seesChannels ? [{ id: 'notifications', label: 'Notifications', content: <ChannelsTab /> }] : []),
        { id: 'silences', label: 'Silences', count: inEffect || undefined, content: <SilencesTab /> },
      ]
  return (
    <>
      <PageHeader title="Alerts" description="An alert is resolved automatically when its cause is gone." />
      <Tabs label="Alerts" tabs={tabs} value={tabs.some(({ id }) => id === tab) ? tab : 'active'} onChange={setTab} />
      {chosen && <AcknowledgeDialog alert={chosen} onClose={() => setChosen(undefined)} />}
      {silenced && <SilenceDialog alert={silenced} onClose={() => setSilenced(undefined)} />}
    </>
  )
}
