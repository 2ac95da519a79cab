import { useQuery } from '@tanstack/react-query'
import { useRouter } from '@tanstack/react-router'
import { type FormEvent, useState } from 'react'
import type { NetworkTrace } from '../../../../mgmt/api-types.ts'
import { hasPorts } from '../../../../mgmt/src/network/security/protocols.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'
import { read } from '../../api/query.ts'
import { withProjectNames } from '../../api/shown-names.ts'
import { FormError } from '../../components/FormError.tsx'
import { TextLink } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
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
  const vms = withProjectNames(useQuery(queries.allVms()).data ?? [], useProjects())
  const networks = useQuery(queries.allNetworks()).data ?? []
  return vms.flatMap(({ name, config }) =>
    config.nics.map(({ id, networkId, mac }) => ({
      value: id,
      label: `${name} (${networks.find(each => each.id === networkId)?.name ?? mac})`,
    })),
  )
}

type EndProps = { side: string; name: string; end: End; onChange: (end: End) => void }

function EndFields({ side, name, end, onChange }: EndProps) {
  const items = useAdapterItems()
  return (
    <div className="grid gap-4 sm:grid-cols-2">
      <Field label={`${side} VM`} name={`${name}Adapter`}>
        <Combobox
          items={items}
          value={end.adapter}
          onChange={adapter => onChange({ ...end, adapter })}
          placeholder="Choose a VM"
        />
      </Field>
      <Field
        label={`${side} address`}
        name={`${name}Address`}
        hint={end.adapter ? 'Optional for a VM.' : 'For a machine that is not a VM.'}
      >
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

const BLANK = { from: '', fromAddress: '', to: '', toAddress: '', protocol: 'tcp', port: '443', other: '' }
type Draft = typeof BLANK

const queryOf = ({ from, fromAddress, to, toAddress, protocol, port, other }: Draft) => ({
  ...(from && { fromAdapter: from }),
  ...(fromAddress.trim() && { fromAddress }),
  ...(to && { toAdapter: to }),
  ...(toAddress.trim() && { toAddress }),
  ...(hasPorts(protocol) && port !== '' && { port: Number(port) }),
  protocol: protocol === 'other' ? other : protocol,
})

/** Answers "Why can't A reach B?". What was traced is in the URL, so that Back traces it again after a fix. */
export function TracePage() {
  usePage('Trace a connection', [{ label: 'Security groups', href: paths.securityGroups() }])
  const { history } = useRouter()
  const [inUrl] = useState(() => Object.fromEntries(new URLSearchParams(history.location.search)))
  const [draft, setDraft] = useState<Draft>({ ...BLANK, ...inUrl })
  const [traced, setTraced] = useState('protocol' in inUrl ? draft : undefined)
  const change = (part: Partial<Draft>) => setDraft({ ...draft, ...part })
  const { protocol, port, other } = draft
  const end = (side: 'from' | 'to') => ({
    name: side,
    end: { adapter: draft[side] || null, address: draft[`${side}Address`] },
    onChange: ({ adapter, address }: End) => change({ [side]: adapter ?? '', [`${side}Address`]: address }),
  })
  const query = queryOf(traced ?? draft)
  const isCurrent = traced !== undefined && JSON.stringify(queryOf(draft)) === JSON.stringify(query)
  const trace = useQuery({
    ...read(['network-trace', query], '/network-trace', { query }),
    enabled: traced !== undefined,
    gcTime: 0,
    retry: false,
    refetchOnWindowFocus: false,
  })
  const send = (event: FormEvent) => {
    event.preventDefault()
    if (isCurrent) return void trace.refetch()
    setTraced(draft)
    const given = Object.entries(draft).filter(([key, value]) => value !== '' || key === 'port')
    history.replace(`${history.location.pathname}?${new URLSearchParams(given)}`)
  }
  return (
    <>
      <PageHeader title="Trace a connection" />
      <div className="border-t p-5">
        <div className="flex max-w-3xl flex-col gap-4">
          <Card title="Why can't A reach B?">
            <form onSubmit={send} className="flex flex-col gap-4">
              <EndFields side="Source" {...end('from')} />
              <EndFields side="Destination" {...end('to')} />
              <div className="grid gap-4 sm:grid-cols-2">
                <Field label="Protocol">
                  <Select<string> options={PROTOCOLS} value={protocol} onChange={protocol => change({ protocol })} />
                </Field>
                {protocol === 'other' && (
                  <Field label="Name or number" name="protocol" hint="Such as VRRP, ESP, or 103.">
                    <Input mono value={other} onChange={event => change({ other: event.target.value })} />
                  </Field>
                )}
                {hasPorts(protocol) && (
                  <Field label="Port">
                    <Input
                      type="number"
                      min={1}
                      max={65_535}
                      value={port}
                      onChange={event => change({ port: event.target.value })}
                    />
                  </Field>
                )}
              </div>
              <FormError error={isCurrent && trace.error} />
              <div>
                <Button type="submit" variant="primary" busy={trace.isFetching}>
                  Trace
                </Button>
              </div>
            </form>
          </Card>
          <div aria-live="polite">{isCurrent && trace.isSuccess && <Result trace={trace.data} />}</div>
        </div>
      </div>
    </>
  )
}
