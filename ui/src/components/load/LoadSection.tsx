import { useQuery } from '@tanstack/react-query'
import { ChartLine, ChevronLeft, ChevronRight, X } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { queries } from '../../api/queries.ts'
import { Button } from '../../ui/Button.tsx'
import { Combobox } from '../../ui/Combobox.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Select } from '../../ui/Select.tsx'
import { useSearchParam } from '../page.ts'
import { MAX_COMPARED } from './compare.ts'
import { LoadCharts } from './LoadCharts.tsx'
import { ALL_CHARTS, type LoadSubject } from './load-charts.ts'
import { moved, SPANS, type TimeRange, useTimeRange, zoomedTo } from './time-range.ts'
import { useMarkers } from './useMarkers.ts'

const now = () => Date.now() / 1000
const calendar = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' })

function RangePicker({ range, onChange }: { range: TimeRange; onChange: (range: TimeRange) => void }) {
  const known = range.end === undefined ? SPANS.find(({ value }) => Number(value) === range.seconds)?.value : undefined
  const from = ((range.end ?? now()) - range.seconds) * 1000
  return (
    <div className="flex items-center gap-1">
      <IconButton label="Earlier" icon={<ChevronLeft />} onClick={() => onChange(moved(range, -1, now()))} />
      <Select
        aria-label="Time range"
        className="w-52"
        options={SPANS}
        value={known ?? ''}
        {...(known === undefined ? { placeholder: `From ${calendar.format(from)}` } : {})}
        onChange={value => onChange({ seconds: Number(value) })}
      />
      <IconButton
        label="Later"
        icon={<ChevronRight />}
        disabledReason={range.end === undefined ? 'The charts already show the latest values' : null}
        onClick={() => onChange(moved(range, 1, now()))}
      />
    </div>
  )
}

type Props = {
  subject: LoadSubject
  memory: number
  title?: ReactNode
}

/** Hosts or VMs for a comparison; read when the user requests one. */
function useOthers({ kind, id }: LoadSubject, isComparing: boolean): readonly LoadSubject[] {
  const vms = useQuery({ ...queries.vms(), enabled: isComparing && kind === 'vms' })
  const hosts = useQuery({ ...queries.hosts(), enabled: isComparing && kind === 'hosts' })
  const all = (kind === 'vms' ? vms.data : hosts.data) ?? []
  return all.filter(other => other.id !== id).map(other => ({ kind, id: other.id, name: other.name }))
}

/** All charts of a host or VM, with their time range, and others to compare it with. */
export function LoadSection({ subject, memory, title }: Props) {
  const [range, setRange] = useTimeRange()
  const markers = useMarkers(subject, range)
  const [ids, setIds] = useSearchParam('compare', '')
  const [isComparing, setComparing] = useState(ids !== '')
  const others = useOthers(subject, isComparing)
  const chosen = ids
    .split(',')
    .map(id => others.find(other => other.id === id))
    .filter(other => other !== undefined)
    .slice(0, MAX_COMPARED - 1)
  const compareWith = (next: readonly LoadSubject[]) => setIds(next.map(({ id }) => id).join(','))
  const free = others.filter(other => !chosen.includes(other))
  return (
    <section aria-label="Load" className="flex flex-col gap-3">
      <div className="flex min-h-8 flex-wrap items-center gap-2">
        {title}
        {chosen.map(other => (
          <Button
            key={other.id}
            variant="ghost"
            aria-label={`Stop comparing with ${other.name}`}
            onClick={() => compareWith(chosen.filter(each => each !== other))}
          >
            {other.name}
            <X aria-hidden />
          </Button>
        ))}
        {!isComparing && (
          <Button variant="ghost" icon={<ChartLine />} onClick={() => setComparing(true)}>
            Compare
          </Button>
        )}
        {isComparing && chosen.length < MAX_COMPARED - 1 && (
          <div className="w-52">
            <Combobox
              key={chosen.length}
              aria-label="Compare with"
              placeholder="Compare with…"
              items={free.map(({ id, name }) => ({ value: id, label: name }))}
              value={null}
              onChange={id => compareWith([...chosen, ...free.filter(other => other.id === id)])}
            />
          </div>
        )}
        <RangePicker range={range} onChange={setRange} />
      </div>
      <div className="grid gap-4 md:grid-cols-2">
        <LoadCharts
          subjects={[subject, ...chosen]}
          range={range}
          which={ALL_CHARTS}
          memory={memory}
          markers={markers}
          onZoom={(from, to) => setRange(zoomedTo(from, to, now()))}
        />
      </div>
      <p className="text-xs text-ink-3">Drag across a chart to zoom in. Point at a marker to see what happened.</p>
    </section>
  )
}
