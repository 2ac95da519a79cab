import { useQuery } from '@tanstack/react-query'
import type { Host, HostTime } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Ago, useNow } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Card } from '../../../ui/Card.tsx'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { offsetText, sameConfig, serversOf, timeIn } from './time-form.ts'

const linesOf = (servers: readonly string[]) => servers.join('\n')

/** State of the clock. `receivedAt` is the browser's time of the response. */
function Clock({ time, receivedAt }: { time: HostTime; receivedAt: number }) {
  const { state } = time
  const now = Date.parse(state.now) + Math.max(0, useNow() - receivedAt)
  const server = [state.server, state.address && state.address !== state.server && `(${state.address})`]
  const sync = state.synchronised
    ? ({ tone: 'ok', label: 'Synchronised' } as const)
    : ({ tone: 'warn', label: state.running ? 'Not synchronised' : 'Time service not running' } as const)
  return (
    <Card title="Clock">
      {state.problem && (
        <Notice tone="warn" title="The clock is not synchronised">
          {state.problem}
        </Notice>
      )}
      <PropertiesTable
        items={[
          { label: 'Status', value: <StateBadge {...sync} /> },
          { label: 'Local time', value: <span className="num">{timeIn(state.timeZone, now)}</span> },
          { label: 'Time zone', value: state.timeZone },
          { label: 'Server', value: server.filter(Boolean).join(' ') },
          { label: 'Offset', value: offsetText(state.offsetMs) },
          { label: 'Last synchronised', value: state.lastSyncAt && <Ago at={state.lastSyncAt} /> },
          { label: 'From DHCP', value: state.networkServers.join(', ') },
        ]}
      />
    </Card>
  )
}

function Settings({ host, time, zones }: { host: Host; time: Tagged<HostTime>; zones: readonly string[] }) {
  const denied = useDenied('settings:write')
  const { config } = time
  const form = useForm({
    resource: time,
    read: () => getTagged('/hosts/{id}/time', { params: { id: host.id } }),
    toDraft: ({ config }) => ({ timeZone: config.timeZone, servers: linesOf(config.ntpServers) }),
    save: ({ timeZone, servers }, { ifMatch }) =>
      api('PUT', '/hosts/{id}/time', {
        params: { id: host.id },
        body: { timeZone, ntpServers: serversOf(servers) },
        ifMatch,
      }),
    done: 'Time settings saved',
    refresh: [['hosts']],
  })
  const { timeZone, servers } = form.draft
  const wanted = { timeZone, ntpServers: serversOf(servers) }
  const items = [...new Set([config.timeZone, ...zones])].map(zone => ({ value: zone, label: zone }))
  const { errors } = form
  const reason = denied ?? (sameConfig(wanted, config) ? 'No changes to save' : null)
  return (
    <Card title="Settings">
      <CardForm submit={form} primary reason={reason}>
        <Field label="Time zone" error={errors.timeZone} hint="Used by the console and programs on the host.">
          <Combobox items={items} value={timeZone} onChange={zone => form.change({ timeZone: zone ?? timeZone })} />
        </Field>
        <Field
          label="Time servers"
          error={errors.ntpServers ?? errors['ntpServers.0']}
          hint="Names or addresses, one per line, up to eight. Leave empty to use the servers from DHCP, or Debian's public pool."
        >
          <TextArea mono rows={4} {...form.text('servers')} />
        </Field>
      </CardForm>
    </Card>
  )
}

/** Clock, time zone and time servers. */
export function TimeTab({ host }: { host: Host }) {
  const time = useQuery(queries.time(host.id))
  const zones = useQuery(queries.timeZones(host.id))
  return (
    <QueryState query={time} what="the time settings">
      {data => (
        <div className="grid items-start gap-4 px-5 py-4 xl:grid-cols-2">
          <Clock time={data} receivedAt={time.dataUpdatedAt} />
          <Settings host={host} time={data} zones={zones.data ?? []} />
        </div>
      )}
    </QueryState>
  )
}
