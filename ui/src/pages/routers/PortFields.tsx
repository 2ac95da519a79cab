import type { PortForward } from '../../api/types.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'

type Ports = Pick<PortForward, 'protocol' | 'port' | 'targetPort'>
type Draft = Pick<Ports, 'protocol'> & { port: string; targetPort: string }

const PROTOCOLS = [
  { value: 'tcp', label: 'TCP' },
  { value: 'udp', label: 'UDP' },
] as const

export const portsDraft = (entry: Ports | undefined): Draft => ({
  protocol: entry?.protocol ?? 'tcp',
  port: String(entry?.port ?? ''),
  targetPort: String(entry?.targetPort ?? ''),
})

export const portsOf = ({ protocol, port, targetPort }: Draft) => ({
  protocol,
  port: Number(port),
  targetPort: targetPort.trim() === '' ? undefined : Number(targetPort),
})

type Props = { value: Draft; onChange: (next: Draft) => void; errorOf: (field: string) => string | undefined }

/** The port that clients connect to, and the one that VMs listen on. */
export function PortFields({ value, onChange, errorOf }: Props) {
  const bind = (field: 'port' | 'targetPort') => ({
    value: value[field],
    onChange: (event: { target: { value: string } }) => onChange({ ...value, [field]: event.target.value }),
  })
  return (
    <div className="grid gap-4 sm:grid-cols-3">
      <Field label="Protocol">
        <Select options={PROTOCOLS} value={value.protocol} onChange={protocol => onChange({ ...value, protocol })} />
      </Field>
      <Field label="Port" required error={errorOf('port')}>
        <Input mono inputMode="numeric" {...bind('port')} />
      </Field>
      <Field label="Target port" error={errorOf('targetPort')}>
        <Input mono inputMode="numeric" placeholder={value.port} {...bind('targetPort')} />
      </Field>
    </div>
  )
}
