import { useQuery } from '@tanstack/react-query'
import { useEffect, useEffectEvent, useState } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import type { TimelineFilter } from '../../api/timeline-queries.ts'
import { useSearchParam } from '../../components/page.ts'
import { Input } from '../../ui/Input.tsx'
import { type Option, Select } from '../../ui/Select.tsx'
import { formatDateTime } from '../../util/time.ts'
import { PROBLEMS, STATUSES } from './labels.ts'
import { inUtc, PERIODS } from './periods.ts'

const TYPING_MS = 250
const WIDTH = 'w-32 max-sm:grow'

function Choice({ name, label, options }: { name: string; label: string; options: readonly Option[] }) {
  const [value, setValue] = useSearchParam(name, 'all')
  return <Select aria-label={label} className={WIDTH} options={options} value={value} onChange={setValue} />
}

function Text({ name, label, className = WIDTH }: { name: string; label: string; className?: string }) {
  const [value, setValue] = useSearchParam(name, '')
  /** Only until it is in the URL. */
  const [typed, setTyped] = useState<string>()
  const apply = useEffectEvent(setValue)
  useEffect(() => {
    if (typed === undefined) return
    if (typed === value) return setTyped(undefined)
    const timer = setTimeout(() => apply(typed), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed, value])
  return (
    <span className={className}>
      <Input
        type="search"
        aria-label={label}
        placeholder={label}
        maxLength={200}
        value={typed ?? value}
        onChange={event => setTyped(event.target.value)}
      />
    </span>
  )
}

function Moment({ name, label }: { name: string; label: string }) {
  const [value, setValue] = useSearchParam(name, '')
  const local = inUtc(value) && formatDateTime(value).slice(0, 16).replace(' ', 'T')
  return (
    <span className="flex items-center gap-2 text-ink-2">
      <span aria-hidden>{label}</span>
      <Input
        type="datetime-local"
        aria-label={label}
        defaultValue={local}
        onChange={event => setValue(inUtc(event.target.value) ?? '')}
      />
    </span>
  )
}

/** The filters, in the URL. Those that are `fixed` are not offered. */
export function Filters({ fixed }: { fixed: TimelineFilter }) {
  const hosts = useQuery(queries.hosts()).data ?? []
  const [period] = useSearchParam('period', 'all')
  const mayAudit = useDenied('audit:read') === null
  const kinds = [
    { value: 'all', label: 'All kinds' },
    { value: 'task', label: 'Tasks' },
    { value: 'failover', label: 'Failovers' },
    { value: 'alert', label: 'Alerts' },
    ...(mayAudit ? [{ value: 'audit', label: 'Requests' }] : []),
  ]
  const statuses = Object.entries(STATUSES)
    .filter(([value]) => fixed.kind !== 'audit' || ['succeeded', 'failed', 'refused'].includes(value))
    .map(([value, { label }]) => ({ value, label }))
  const problems = fixed.kind === 'audit' ? [] : [{ value: PROBLEMS, label: 'Problems' }]
  const hostOptions = hosts
    .map(({ id, name }) => ({ value: id, label: name }))
    .sort((a, b) => a.label.localeCompare(b.label))
  return (
    <search aria-label="Filters" className="flex flex-wrap gap-2">
      <Text name="search" label="Search" className="w-48 max-sm:w-full" />
      <Choice name="period" label="Time" options={[...PERIODS, { value: 'custom', label: 'Custom range' }]} />
      {period === 'custom' && <Moment name="since" label="From" />}
      {period === 'custom' && <Moment name="until" label="To" />}
      {!fixed.kind && <Choice name="kind" label="Kind" options={kinds} />}
      <Choice
        name="status"
        label="Status"
        options={[{ value: 'all', label: 'Any status' }, ...problems, ...statuses]}
      />
      {!fixed.hostId && hosts.length > 1 && (
        <Choice name="host" label="Host" options={[{ value: 'all', label: 'All hosts' }, ...hostOptions]} />
      )}
      <Text name="user" label="User" />
      {!fixed.object && <Text name="object" label="Object name" />}
    </search>
  )
}
