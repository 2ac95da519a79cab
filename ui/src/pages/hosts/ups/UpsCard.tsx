import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, HostUps, UpsDevice } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { UpsDialog } from './UpsDialog.tsx'

const REFRESH_MS = 5_000

const STATUSES = {
  online: { tone: 'ok', label: 'On mains power' },
  'on-battery': { tone: 'warn', label: 'On battery' },
  'low-battery': { tone: 'bad', label: 'Low battery' },
  'forced-shutdown': { tone: 'bad', label: 'Shutting down' },
  off: { tone: 'warn', label: 'Off' },
  'not-responding': { tone: 'bad', label: 'Not responding' },
} as const

const PHASES = {
  'shutting-down': 'The VMs are being shut down for a power outage',
  waiting: 'The VMs were shut down for a power outage',
  'powering-off': 'The host is powering off',
}

const percent = (value: number | null) => (value === null ? null : `${Math.round(value)} %`)

function Device({ device }: { device: UpsDevice }) {
  const { address, status, model, chargePercent, runtimeSeconds, loadPercent, problem } = device
  const items = [
    { label: 'Address', value: address },
    { label: 'Status', value: <StateBadge {...STATUSES[status]} /> },
    { label: 'Model', value: model },
    { label: 'Charge', value: percent(chargePercent) },
    { label: 'Load', value: percent(loadPercent) },
    { label: 'Runtime', value: runtimeSeconds === null ? null : `${Math.floor(runtimeSeconds / 60)} min` },
  ]
  return (
    <>
      <PropertiesTable columns={2} items={items} />
      {problem && <Notice tone="warn">{problem}</Notice>}
    </>
  )
}

function Status({ config, state }: HostUps) {
  if (config.devices.length === 0)
    return (
      <p className="text-ink-2">
        This host follows no UPS. Connect it to a NUT server, so that its VMs shut down before the battery is empty.
      </p>
    )
  return (
    <div className="flex flex-col gap-3">
      {state.phase !== 'normal' && (
        <Notice tone="warn" title={PHASES[state.phase]}>
          The VMs start again when mains power is back, and the battery is charged to {config.batteryPercent} %.
        </Notice>
      )}
      {state.devices.map(device => (
        <Device key={device.address} device={device} />
      ))}
      <p className="text-xs text-ink-3">
        VMs shut down after {config.batteryMinutes} min on battery, or below a charge of {config.batteryPercent} %. The
        host powers off when the UPS reports a low battery.
      </p>
    </div>
  )
}

export function UpsCard({ host }: { host: Host }) {
  const query = useQuery({
    ...queries.ups(host.id),
    refetchInterval: ({ state }) => (state.data?.config.devices.length ? REFRESH_MS : false),
  })
  const denied = useDenied('settings:write')
  // The settings as the dialog opened with them, so that changes by others are not overwritten.
  const [edited, setEdited] = useState<typeof query.data>()
  const configure = query.data && (
    <Button disabledReason={denied} onClick={() => setEdited(query.data)}>
      Configure UPS
    </Button>
  )
  return (
    <Card title="UPS" actions={configure}>
      <QueryState query={query} what="the UPS">
        {({ config, state }) => <Status config={config} state={state} />}
      </QueryState>
      {edited && <UpsDialog host={host} current={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  )
}
