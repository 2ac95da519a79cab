import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { NetworkTrace } from '../../../../mgmt/api-types.ts'
import { hasPorts } from '../../../../mgmt/src/network/security/protocols.rules.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { FormError } from '../../components/FormError.tsx'
import { TextLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Combobox, type ComboboxItem } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Select } from '../../ui/Select.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'

type End = { adapter: string | null; address: string }

const PROTOCOLS = [
  { value: 'tcp', label: 'TCP' },
  { value: 'udp', label: 'UDP' },
  { value: 'icmp', label: 'ICMP (ping)' },
  { value: 'other', label: 'Other' },
] as const

const VERDICTS = {
  passes: { tone: 'ok', label: 'Passes', title: 'Nothing here blocks this connection' },
  blocked: { tone: 'bad', label: 'Blocked', title: 'This connection is blocked' },
  unknown: { tone: 'warn', label: 'Unknown', title: 'This connection may be blocked' },
} as const

function useAdapterItems(): ComboboxItem[] {
  const vms = useQuery(queries.vms()).data ?? []
  const networks = useQuery(queries.networks()).data ?? []
  return vms.flatMap(({ name, config }) =>
    config.nics.map(({ id, networkId, mac }) => ({
      value: id,
      label: `${name} (${networks.find(each => each.id === networkId)?.name ?? mac})`,
    })),
  )
}

function EndFields({ side, end, onChange }: { side: string; end: End; onChange: (end: End) => void }) {
  const items = useAdapterItems()
  return (
    <div className="grid gap-4 sm:grid-cols-2">
      <Field label={`${side} VM`}>
        <Combobox
          items={items}
          value={end.adapter}
          onChange={adapter => onChange({ ...end, adapter })}
          placeholder="Choose a VM"
        />
      </Field>
      <Field label={`${side} address`} hint={end.adapter ? 'Optional for a VM.' : 'For a machine that is not a VM.'}>
        <Input mono value={end.address} onChange={event => onChange({ ...end, address: event.target.value })} />
      </Field>
    </div>
  )
}

function Result({ trace: { verdict, steps } }: { trace: NetworkTrace }) {
  return (
    <Card title={VERDICTS[verdict].title} padded={false}>
      <ol className="divide-y">
        {steps.map(({ title, text, securityGroupId, ...step }) => (
          <li key={title + text} className="flex gap-3 px-4 py-2.5">
            <span className="w-20 shrink-0">
              <StateBadge tone={VERDICTS[step.verdict].tone} label={VERDICTS[step.verdict].label} />
            </span>
            <div className="min-w-0">
              <p className="font-medium">{title}</p>
              <p className="text-ink-2">{text}</p>
              {securityGroupId && (
                <TextLink href={paths.securityGroup(securityGroupId)}>Open the security group</TextLink>
              )}
            </div>
          </li>
        ))}
      </ol>
      {verdict === 'passes' && (
        <p className="border-t px-4 py-2.5 text-ink-2">
          If it fails all the same, check that the service is listening, and the firewalls inside both guests.
        </p>
      )}
    </Card>
  )
}

/** Answers "Why can't A reach B?". */
export function TracePage() {
  usePage('Trace a connection', [{ label: 'Security groups', href: paths.securityGroups() }])
  const [first] = useSearchParam('from', '')
  const [from, setFrom] = useState<End>({ adapter: first || null, address: '' })
  const [to, setTo] = useState<End>({ adapter: null, address: '' })
  const [protocol, setProtocol] = useState<(typeof PROTOCOLS)[number]['value']>('tcp')
  const [port, setPort] = useState('443')
  const [other, setOther] = useState('')
  const query = {
    ...(from.adapter && { fromAdapter: from.adapter }),
    ...(from.address.trim() && { fromAddress: from.address }),
    ...(to.adapter && { toAdapter: to.adapter }),
    ...(to.address.trim() && { toAddress: to.address }),
    ...(hasPorts(protocol) && port !== '' && { port: Number(port) }),
    protocol: protocol === 'other' ? other : protocol,
  }
  const trace = useAction({
    title: 'Trace the connection',
    run: (wanted: typeof query) => api('GET', '/network-trace', { query: wanted }),
    quiet: true,
  })
  const isCurrent = JSON.stringify(trace.variables) === JSON.stringify(query)
  const send = (event: FormEvent) => {
    event.preventDefault()
    trace.mutate(query)
  }
  return (
    <>
      <PageHeader title="Trace a connection" />
      <div className="border-t p-5">
        <div className="flex max-w-3xl flex-col gap-4">
          <Card title="Why can't A reach B?">
            <form onSubmit={send} className="flex flex-col gap-4">
              <EndFields side="Source" end={from} onChange={setFrom} />
              <EndFields side="Destination" end={to} onChange={setTo} />
              <div className="grid gap-4 sm:grid-cols-2">
                <Field label="Protocol">
                  <Select options={PROTOCOLS} value={protocol} onChange={setProtocol} />
                </Field>
                {protocol === 'other' && (
                  <Field label="Name or number" hint="Such as VRRP, ESP, or 103.">
                    <Input mono value={other} onChange={event => setOther(event.target.value)} />
                  </Field>
                )}
                {hasPorts(protocol) && (
                  <Field label="Port">
                    <Input
                      type="number"
                      min={1}
                      max={65_535}
                      value={port}
                      onChange={event => setPort(event.target.value)}
                    />
                  </Field>
                )}
              </div>
              <FormError error={isCurrent && trace.error} />
              <div>
                <Button type="submit" variant="primary" busy={trace.isPending}>
                  Trace
                </Button>
              </div>
            </form>
          </Card>
          <div aria-live="polite">{isCurrent && trace.data && <Result trace={trace.data} />}</div>
        </div>
      </div>
    </>
  )
}
