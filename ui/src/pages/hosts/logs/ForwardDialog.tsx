import { useQuery } from '@tanstack/react-query'
import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { Forward, ForwardConfig, Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged } from '../../../api/client.ts'
import { fieldErrors, toFailure } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { Select } from '../../../ui/Select.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { plural } from '../../../util/units.ts'
import { LEVELS } from './levels.ts'

const STATUS = {
  off: { tone: 'neutral', label: 'Off' },
  connecting: { tone: 'info', label: 'Connecting', busy: true },
  connected: { tone: 'ok', label: 'Connected' },
  waiting: { tone: 'warn', label: 'Not connected, retrying' },
} as const

const PRIORITIES = [3, 4, 5, 6, 7].map(level => ({ value: String(level), label: `${LEVELS[level]} and above` }))

const PROTOCOLS = [
  { value: 'tls', label: 'TLS' },
  { value: 'tcp', label: 'TCP (unencrypted)' },
  { value: 'udp', label: 'UDP (unencrypted, may lose entries)' },
] as const
const DEFAULT_PORTS = { tls: 6514, tcp: 514, udp: 514 }

function State({ state }: { state: Forward['state'] }) {
  const { status, lastError, behindSeconds } = state
  return (
    <PropertiesTable
      items={[
        { label: 'Status', value: <StateBadge {...STATUS[status]} /> },
        status === 'off'
          ? null
          : { label: 'Sent', value: `${plural(state.sent, 'entry', 'entries')} since the service started` },
        status === 'off' || behindSeconds === null
          ? null
          : { label: 'Lag', value: behindSeconds < 2 ? 'nothing' : formatDuration(behindSeconds) },
        lastError && {
          label: 'Last error',
          value: (
            <>
              {lastError.message} (<Ago at={lastError.at} />)
            </>
          ),
        },
      ]}
    />
  )
}

/** The error message for a field. */
function errorOf(error: unknown, name: string): string | undefined {
  const own = error ? toFailure(error).details?.[name] : undefined
  return typeof own === 'string' ? own : fieldErrors(error)[name]
}

type FieldsProps = { config: ForwardConfig; onChange: (config: ForwardConfig) => void; error: unknown }

function Fields({ config, onChange, error }: FieldsProps) {
  const change = (values: Partial<ForwardConfig>) => onChange({ ...config, ...values })
  const { protocol = 'tls', port } = config
  return (
    <>
      <Switch
        label="Forward the logs of this host"
        checked={config.enabled}
        onChange={enabled => change({ enabled })}
      />
      <Field label="Protocol">
        <Select
          options={PROTOCOLS}
          value={protocol}
          onChange={next =>
            change({ protocol: next, port: port === DEFAULT_PORTS[protocol] ? DEFAULT_PORTS[next] : port })
          }
        />
      </Field>
      <div className="grid gap-4 sm:grid-cols-[minmax(0,1fr)_7rem]">
        <Field
          label="Server"
          error={errorOf(error, 'server')}
          hint="Name or address. With TLS, the server's certificate must be valid for it."
        >
          <Input value={config.server} onChange={event => change({ server: event.target.value })} />
        </Field>
        <Field label="Port" error={errorOf(error, 'port')}>
          <Input
            type="number"
            min={1}
            max={65_535}
            value={config.port}
            onChange={event => change({ port: Number(event.target.value) })}
          />
        </Field>
      </div>
      <Field label="Level">
        <Select
          options={PRIORITIES}
          value={String(config.priority)}
          onChange={value => change({ priority: Number(value) })}
        />
      </Field>
      {protocol === 'tls' && (
        <Field
          label="CA certificate (PEM)"
          error={errorOf(error, 'ca')}
          hint="The CA that issued the server's certificate. Leave empty for public CAs."
        >
          <TextArea mono rows={5} value={config.ca ?? ''} onChange={event => change({ ca: event.target.value })} />
        </Field>
      )}
    </>
  )
}

/** Settings and state of log forwarding. */
export function ForwardDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const denied = useDenied('settings:write')
  const forward = useQuery(queries.forward(host.id))
  const form = useForm({
    resource: forward.data,
    read: () => getTagged('/hosts/{id}/log-forwarding', { params: { id: host.id } }),
    toDraft: (forward): Partial<ForwardConfig> => forward?.config ?? {},
    save: (draft, { current, ifMatch }) =>
      api('PUT', '/hosts/{id}/log-forwarding', {
        params: { id: host.id },
        body: { ...current.config, ...draft, ca: draft.ca?.trim() ? draft.ca : null },
        ifMatch,
      }),
    done: 'Settings saved',
    refresh: [['hosts', 'one', host.id, 'forward']],
  })
  return (
    <FormDialog
      onClose={onClose}
      title="Forward logs"
      description="Sends the journal, including the audit log, to a syslog collector."
      action="Save"
      cancel="Close"
      reason={denied}
      submit={form}
    >
      <QueryState query={forward} what="log forwarding">
        {data => (
          <div className="flex flex-col gap-4">
            <State state={data.state} />
            <Fields config={{ ...data.config, ...form.draft }} onChange={form.change} error={form.error} />
          </div>
        )}
      </QueryState>
    </FormDialog>
  )
}
