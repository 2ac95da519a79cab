import type { PortForward } from '../../../../mgmt/api-types.ts'
import { isRange, rangeText } from '../../../../mgmt/src/network/routers/translations/ranges.rules.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'

type Ports = Pick<PortForward, 'protocol' | 'port' | 'lastPort' | 'targetPort'>
type Draft = Pick<Ports, 'protocol'> & { port: string; targetPort: string }

const PROTOCOLS = [
  { value: 'tcp', label: 'TCP' },
  { value: 'udp', label: 'UDP' },
] as const

export const portsDraft = (entry: Ports | undefined): Draft => ({
  protocol: entry?.protocol ?? 'tcp',
  port: entry ? rangeText(entry) : '',
  targetPort: entry && !isRange(entry) ? String(entry.targetPort) : '',
})

export const portsOf = ({ protocol, port, targetPort }: Draft) => ({
  protocol,
  port: Number(port),
  targetPort: targetPort.trim() === '' ? undefined : Number(targetPort),
})

/** Also takes a range, such as `5000-5100`. */
export function forwardedPortsOf(draft: Draft) {
  const [, first, last] = /^(\d+)\s*[-–:]\s*(\d+)$/.exec(draft.port.trim()) ?? []
  if (first === undefined) return portsOf(draft)
  const targetPort = draft.targetPort.trim() === draft.port.trim() ? '' : draft.targetPort
  return { ...portsOf({ ...draft, port: first, targetPort }), lastPort: Number(last) }
}

type Props = {
  takesRange?: boolean
  value: Draft
  onChange: (next: Draft) => void
  errorOf: (field: string) => string | undefined
}

/** The port that clients connect to, and the one that VMs listen on. */
export function PortFields({ takesRange, value, onChange, errorOf }: Props) {
  const bind = (field: 'port' | 'targetPort') => ({
    value: value[field],
    onChange: (event: { target: { value: string } }) => onChange({ ...value, [field]: event.target.value }),
  })
  return (
    <div className="grid gap-4 sm:grid-cols-3">
      <Field label="Protocol">
        <Select options={PROTOCOLS} value={value.protocol} onChange={protocol => onChange({ ...value, protocol })} />
      </Field>
      <Field
        label="Port"
        required
        hint={takesRange ? 'Or a range: 5000-5100.' : undefined}
        error={errorOf('port') ?? errorOf('lastPort')}
      >
        <Input mono inputMode={takesRange ? 'text' : 'numeric'} {...bind('port')} />
      </Field>
      <Field label="Target port" error={errorOf('targetPort')}>
        <Input mono inputMode="numeric" placeholder={value.port} {...bind('targetPort')} />
      </Field>
    </div>
  )
}
