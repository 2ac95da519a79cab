import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { NotificationChannel } from '../../../../../mgmt/api-types.ts'
import { notificationChannels } from '../../../api/alert-queries.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { useAction } from '../../../components/useAction.ts'
import { showToast } from '../../../stores/toast.ts'
import { Button } from '../../../ui/Button.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { ListTab } from '../ListTab.tsx'
import { RowActions } from '../RowActions.tsx'
import { ChannelDialog } from './ChannelDialog.tsx'
import { CHANNEL_TYPES, MIN_SEVERITIES } from './channel-form.ts'

const STATUSES = {
  disabled: { tone: 'neutral', label: 'Disabled' },
  unused: { tone: 'neutral', label: 'Not used yet' },
  healthy: { tone: 'ok', label: 'Healthy' },
  failing: { tone: 'bad', label: 'Failing' },
} as const

function routing({ type, intervalSeconds, minSeverity, tags }: NotificationChannel['config']): string {
  if (type === 'heartbeat') return `Every ${intervalSeconds} seconds`
  return `${MIN_SEVERITIES[minSeverity]}${tags.length > 0 ? `, for VMs tagged ${tags.join(' or ')}` : ''}`
}

function Status({ status, failure, lastSentAt }: NotificationChannel['state']) {
  return (
    <>
      <StateBadge {...STATUSES[status]} />
      {failure && (
        <p className="text-ink-2">
          {failure.message} {failure.retryAt !== failure.since && `Next attempt: ${formatDateTime(failure.retryAt)}.`}
        </p>
      )}
      {lastSentAt && (
        <p className="text-xs text-ink-3">
          Last message <Ago at={lastSentAt} />
        </p>
      )}
    </>
  )
}

function TestButton({ channel: { id, name }, denied }: { channel: NotificationChannel; denied: string | null }) {
  const test = useAction({
    title: `Test ${name}`,
    async run() {
      const { error } = await api('POST', '/notification-channels/{id}/actions/test', { params: { id } })
      if (error === null) showToast({ tone: 'ok', title: `Test message sent to ${name}` })
      else showToast({ tone: 'bad', title: `Test of ${name} failed`, message: error })
    },
  })
  return (
    <Button
      size="sm"
      aria-label={`Send test to ${name}`}
      busy={test.isPending}
      disabledReason={denied}
      onClick={() => test.mutate()}
    >
      Send test
    </Button>
  )
}

export function ChannelsTab() {
  const denied = useDenied('settings:write')
  const [dialog, setDialog] = useState<{ channel?: NotificationChannel }>()
  return (
    <>
      <ListTab
        title="Notification channels"
        query={useQuery(notificationChannels())}
        create={{ label: 'Create channel', denied, onClick: () => setDialog({}) }}
        empty="No channels. Create one to receive alerts by email, in a chat, in PagerDuty or through a webhook."
        head={['Type', 'Destination', 'Sends', 'Status']}
        cells={({ config, state }) => [
          CHANNEL_TYPES[config.type].label,
          config.email?.to.join(', ') ?? state.server,
          routing(config),
          <Status key="status" {...state} />,
        ]}
        actions={channel => (
          <RowActions
            kind="notification-channels"
            item={channel}
            consequence="It receives no further messages, including those about resolved alerts."
            denied={denied}
            onEdit={() => setDialog({ channel })}
          >
            <TestButton channel={channel} denied={denied} />
          </RowActions>
        )}
      />
      {dialog && <ChannelDialog {...dialog} onClose={() => setDialog(undefined)} />}
    </>
  )
}
