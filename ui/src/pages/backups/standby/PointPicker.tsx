import { useQueries, useQuery } from '@tanstack/react-query'
import { ChevronLeft, ChevronRight } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Skeleton } from '../../../ui/Skeleton.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { formatBytes, plural } from '../../../util/units.ts'
import { changesOver, mergePoints, type Point, pointAt, snap } from './point-timeline.ts'
import { standbyQueries } from './standby-queries.ts'

const BARS = 96
/** Of a larger plan, the timeline shows the first ones. */
const MAX_STANDBYS = 25

const STARTS = [
  {
    value: 'newest',
    label: 'Newest state',
    description: 'A failover to it discards the other points, unless the standby is paused.',
  },
  { value: 'earlier', label: 'Earlier point', description: 'From before an attack or a mistake.' },
] as const

const isoOf = (ms: number) => new Date(ms).toISOString()
const shown = (ms: number) => formatDateTime(isoOf(ms))

type TimelineProps = { points: Point[]; timeMs: number; onChange: (timeMs: number) => void }

function Timeline({ points, timeMs, onChange }: TimelineProps) {
  const [fromMs, toMs] = [points[0]?.timeMs ?? 0, points.at(-1)?.timeMs ?? 0]
  const parts = changesOver(points, BARS)
  const most = Math.max(1, ...parts.map(({ bytes }) => bytes))
  const point = pointAt(points, timeMs)
  const previous = point && pointAt(points, point.timeMs - 1)
  const next = points.find(each => each.timeMs > timeMs)
  const step = (label: string, to: Point | undefined, icon: ReactNode) => (
    <IconButton
      label={label}
      icon={icon}
      disabledReason={to ? null : 'There is none'}
      onClick={() => to && onChange(to.timeMs)}
    />
  )
  return (
    <div className="flex flex-col gap-1">
      <p className="text-xs text-ink-3">Changed data. A sudden rise can be an attack.</p>
      <div aria-hidden className="mx-2 flex h-14 items-end gap-px border-b border-line-strong">
        {parts.map(part => (
          <div
            key={part.timeMs}
            title={`${shown(part.timeMs)}: ${formatBytes(part.bytes)}`}
            className={`flex-1 ${part.timeMs <= timeMs ? 'bg-accent' : 'bg-field'}`}
            style={{ height: part.bytes > 0 ? `max(2px, ${(100 * part.bytes) / most}%)` : 0 }}
          />
        ))}
      </div>
      <input
        type="range"
        aria-label="Timeline"
        aria-valuetext={shown(timeMs)}
        className="w-full accent-accent"
        min={fromMs}
        max={toMs}
        value={Math.min(timeMs, toMs)}
        onChange={({ target }) => {
          const wanted = Number(target.value)
          // A key moves by one millisecond. A pointer between two points must not jump back and forth.
          onChange(Math.abs(wanted - timeMs) === 1 ? snap(points, timeMs, wanted) : wanted)
        }}
      />
      <div className="num flex justify-between text-xs text-ink-3">
        <span>{shown(fromMs)}</span>
        <span>{plural(points.length, 'point')}</span>
        <span>{shown(toMs)}</span>
      </div>
      <Field
        label="Time"
        className="mt-2"
        hint={point && `The last point at or before it is from ${shown(point.timeMs)}.`}
        error={point ? undefined : `The oldest point is from ${shown(fromMs)}.`}
      >
        <div className="flex items-center gap-1">
          <Input
            type="datetime-local"
            step={1}
            value={shown(timeMs).replace(' ', 'T')}
            // The points within that second are shown with it.
            onChange={({ target }) => Date.parse(target.value) && onChange(Date.parse(target.value) + 999)}
          />
          {step('Previous point', previous, <ChevronLeft />)}
          {step('Next point', next, <ChevronRight />)}
        </div>
      </Field>
    </div>
  )
}

type Options = {
  /** For a failover, which can keep the other points. */
  canKeep?: boolean
  /** Begins with this time, or else with the newest point, instead of asking whether an earlier one is wanted. */
  isEarlier?: boolean
  initialAt?: string | undefined
}

/** The choice of a recovery point of these standbys. `choice` is for the body of a test or a failover. */
export function usePointPicker(
  standbyIds: readonly string[],
  { canKeep, isEarlier: isFixed, initialAt }: Options = {},
) {
  const [start, setStart] = useState<'newest' | 'earlier'>(isFixed ? 'earlier' : 'newest')
  const [chosenMs, setChosenMs] = useState(initialAt ? Date.parse(initialAt) : undefined)
  const [chosenKeep, setKeepPoints] = useState<boolean>()
  const isEarlier = start === 'earlier' && standbyIds.length > 0
  const standbys = useQuery(standbyQueries.list()).data
  const mayKeep = canKeep && standbys?.some(({ id, config }) => standbyIds.includes(id) && config.replication)
  const slow = (standbys ?? []).filter(({ id, state }) => standbyIds.includes(id) && state.preview?.losesPoints)
  const losesPoints = !isEarlier && slow.length > 0
  const keepPoints = chosenKeep ?? !losesPoints
  const lists = useQueries({ queries: (isEarlier ? standbyIds : []).slice(0, MAX_STANDBYS).map(standbyQueries.points) })
  const error = lists.find(list => list.error)?.error
  const points = lists.some(({ isPending }) => isPending) ? [] : mergePoints(lists.flatMap(({ data }) => data ?? []))
  const timeMs = chosenMs ?? points.at(-1)?.timeMs
  const isValid = timeMs !== undefined && pointAt(points, timeMs) !== undefined
  const field = standbyIds.length > 0 && (
    <>
      {!isFixed && <RadioCards label="Start from" cards={STARTS} value={start} onChange={setStart} />}
      {error && (
        <Notice tone="warn" title="Some recovery points cannot be read">
          {error.message}
        </Notice>
      )}
      {isEarlier && points.length === 0 && !error && <Skeleton className="h-40" />}
      {isEarlier && points.length > 0 && <Timeline points={points} timeMs={timeMs ?? 0} onChange={setChosenMs} />}
      {mayKeep && (
        <Checkbox
          label="Keep the recovery points"
          hint={
            losesPoints
              ? `The pools of ${slow.map(({ name }) => name).join(', ')} cannot clone instantly. Their earlier points are lost, unless you select this and wait for a copy of the disks.`
              : 'The standby stays, paused, so that you can try another point. Without it, all other points are lost.'
          }
          checked={keepPoints}
          onChange={setKeepPoints}
        />
      )}
    </>
  )
  // Unless the preset is changed, the service decides for each standby of a plan.
  const choice = {
    ...(isEarlier && isValid && { at: isoOf(timeMs) }),
    ...(mayKeep && keepPoints === losesPoints && { keepPoints }),
  }
  return {
    field,
    isEarlier,
    keepsPoints: mayKeep && keepPoints,
    choice,
    reason: isEarlier && !isValid ? 'Choose a time that has a recovery point' : null,
  }
}
