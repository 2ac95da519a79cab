import { RotateCcw, Undo2 } from 'lucide-react'
import type { Host, HostUpdate } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { vmsWarning } from '../host-state.ts'

const OTHER = {
  ready: { tone: 'ok', label: 'Known good' },
  'on-trial': { tone: 'info', label: 'Waiting for health check' },
  failed: { tone: 'bad', label: 'Health check failed' },
} as const

/** Result of the last update, or what it is waiting for. */
export function LastUpdate({ host, update }: { host: Host; update: HostUpdate }) {
  const denied = useDenied('hosts:power')
  const restart = useAction({
    title: `Restart ${host.name}`,
    run: () => api('POST', '/hosts/{id}/actions/reboot', { params: { id: host.id }, body: { confirmName: host.name } }),
    refresh: [['hosts'], ['tasks']],
  })
  const { last, next, running } = update
  if (last?.outcome === 'pending' && last.to === running) {
    return (
      <Notice tone="info" title={`Version ${running} is waiting for its health check`}>
        If it does not become healthy, the host rolls back to {last.from} automatically.
      </Notice>
    )
  }
  if (next !== running) {
    const back = update.isOnTrial ? '' : `If it does not become healthy, the host rolls back to ${running}.`
    const askToConfirm = async () => {
      const sure = await confirm({
        title: `Restart ${host.name}?`,
        message: `${vmsWarning(host.state.vms.running)} It starts version ${next}. ${back}`,
        action: 'Restart',
        typeName: host.name,
      })
      if (sure) restart.mutate()
    }
    return (
      <Notice
        tone="info"
        title={`Version ${next} takes effect at the next restart`}
        actions={
          <Button
            variant="primary"
            icon={<RotateCcw />}
            busy={restart.isPending}
            disabledReason={denied}
            onClick={() => void askToConfirm()}
          >
            Restart now
          </Button>
        }
      >
        Nothing changes until then. {back}
      </Notice>
    )
  }
  if (last === null || last.outcome === 'pending') return null
  if (last.outcome === 'succeeded') {
    return (
      <Notice tone="info" title={`Updated from ${last.from} to ${last.to}`}>
        By {last.requestor}, <Ago at={last.at} />.
      </Notice>
    )
  }
  return (
    <Notice tone="bad" title={`The host was rolled back to ${running}`}>
      {last.reason} Settings and virtual machines are unchanged.
    </Notice>
  )
}

/** The running version and the one in the other slot. */
export function Versions({ host, update }: { host: Host; update: HostUpdate }) {
  const denied = useDenied('settings:write')
  const { running, other, next, level } = update
  const back = useAction({
    title: 'Boot the other version',
    run: () => api('POST', '/hosts/{id}/update/actions/start-other', { params: { id: host.id } }),
    refresh: [['hosts']],
  })
  const reason =
    denied ??
    other?.obstacle ??
    (other === null
      ? 'There is no other version on this host'
      : next === other.version
        ? 'It is already set to boot at the next restart'
        : null)
  return (
    <Card
      title="Versions"
      actions={
        <Button icon={<Undo2 />} busy={back.isPending} disabledReason={reason} onClick={() => back.mutate()}>
          {other === null ? 'Roll back' : `Switch to ${other.version}`}
        </Button>
      }
    >
      <PropertiesTable
        items={[
          { label: 'Running', value: <span className="num">{running}</span> },
          ...(level === undefined ? [] : [{ label: 'Feature level', value: String(level.current) }]),
          { label: 'Other slot', value: other === null ? 'Empty' : <span className="num">{other.version}</span> },
          ...(other === null ? [] : [{ label: 'Status', value: <StateBadge {...OTHER[other.state]} /> }]),
          ...(other?.triesLeft == null ? [] : [{ label: 'Boot attempts left', value: String(other.triesLeft) }]),
        ]}
      />
      {other?.obstacle && <p className="pt-3 text-xs text-pretty text-ink-3">{other.obstacle}</p>}
    </Card>
  )
}
