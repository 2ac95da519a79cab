import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import type { TimelineEntry } from '../../../../mgmt/api-types.ts'
import { newestEntries } from '../../api/timeline-queries.ts'
import type { ChartMarker } from '../../ui/chart-options.ts'
import type { LoadSubject } from './load-charts.ts'
import type { TimeRange } from './time-range.ts'

/** More would hide the lines of a chart. */
const MAX_MARKERS = 60
const TONES: Partial<Record<TimelineEntry['status'], ChartMarker['tone']>> = {
  failed: 'bad',
  critical: 'bad',
  warning: 'warn',
}

const iso = (seconds: number) => new Date(seconds * 1000).toISOString()

/** What happened to a VM or host in the time that its charts show. */
export function useMarkers({ id }: LoadSubject, { seconds, end }: TimeRange): ChartMarker[] {
  const since = useMemo(() => iso((end ?? Date.now() / 1000) - seconds), [seconds, end])
  const filter = { object: id, since, until: end === undefined ? undefined : iso(end) }
  const { data, isPlaceholderData } = useQuery(newestEntries(filter, MAX_MARKERS))
  // The placeholder may be of another VM.
  const entries = isPlaceholderData ? undefined : data?.items
  return useMemo(
    () =>
      (entries ?? [])
        .filter(({ status }) => status !== 'refused')
        .map(({ at, sentence, status }) => ({
          at: Date.parse(at) / 1000,
          label: sentence,
          tone: TONES[status] ?? 'neutral',
        })),
    [entries],
  )
}
