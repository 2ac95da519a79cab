import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Silence } from '../../../../../mgmt/api-types.ts'
import { silences } from '../../../api/alert-queries.ts'
import { useDenied } from '../../../api/can.ts'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { ListTab } from '../ListTab.tsx'
import { RowActions } from '../RowActions.tsx'
import { useSelectionText } from '../useSelectionText.ts'
import { SilenceDialog } from './SilenceDialog.tsx'

const STATUSES = {
  scheduled: { tone: 'info', label: 'Scheduled' },
  active: { tone: 'warn', label: 'Active' },
  expired: { tone: 'neutral', label: 'Expired' },
} as const

export function SilencesTab() {
  const denied = useDenied('tasks:write')
  const selectionText = useSelectionText()
  const [dialog, setDialog] = useState<{ silence?: Silence }>()
  return (
    <>
      <ListTab
        title="Silences"
        query={useQuery(silences())}
        create={{ label: 'Create silence', denied, onClick: () => setDialog({}) }}
        empty="No silences. Create one to pause notifications, for example during maintenance."
        head={['Applies to', 'Start', 'End', 'Status']}
        cells={({ config, state, createdAt }) => [
          selectionText(config) || 'All alerts',
          formatDateTime(config.startsAt ?? createdAt),
          formatDateTime(config.endsAt),
          <StateBadge key="status" {...STATUSES[state.status]} />,
        ]}
        actions={silence => (
          <RowActions
            kind="silences"
            item={silence}
            consequence="Alerts that are still active are sent immediately."
            denied={denied}
            onEdit={() => setDialog({ silence })}
          />
        )}
      />
      {dialog && <SilenceDialog {...dialog} onClose={() => setDialog(undefined)} />}
    </>
  )
}
