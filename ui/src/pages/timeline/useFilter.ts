import { useLocation } from '@tanstack/react-router'
import { useMemo } from 'react'
import type { TimelineFilter } from '../../api/timeline-queries.ts'
import { boundsOf, inUtc } from './periods.ts'

/** The filter in the URL. A period such as the last hour begins when it is selected, and includes what happens later. */
export function useFilter(): TimelineFilter {
  const search = new URLSearchParams(useLocation().searchStr)
  const get = (name: string) => search.get(name) || undefined
  const period = get('period') ?? 'all'
  const bounds = useMemo(() => boundsOf(period, Date.now()), [period])
  return {
    ...(period === 'custom' ? { since: inUtc(get('since') ?? ''), until: inUtc(get('until') ?? '') } : bounds),
    hostId: get('host'),
    kind: get('kind'),
    status: get('status'),
    user: get('user'),
    object: get('object'),
    search: get('search'),
  }
}
