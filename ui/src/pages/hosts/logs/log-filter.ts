import { useLocation, useRouter } from '@tanstack/react-router'
import { useMemo } from 'react'
import type { LogFilter } from '../../../../../mgmt/src/host/logs/log.schema.ts'

/** The filter in the URL; empty values are ignored. */
export type LogSearch = { unit: string; priority: string; boot: string; text: string; since: string; until: string }

const NAMES = ['unit', 'priority', 'boot', 'text', 'since', 'until'] as const

/** Converts a local time from `<input type="datetime-local">` for the API. */
export function toTimestamp(local: string): string | undefined {
  const date = new Date(local)
  return local === '' || Number.isNaN(date.getTime()) ? undefined : date.toISOString()
}

/** Converts the filter for the API. */
export function toLogFilter(search: LogSearch): LogFilter {
  const { unit, priority, boot, text, since, until } = search
  const [from, to] = [toTimestamp(since), toTimestamp(until)]
  return {
    ...(unit.trim() !== '' && { unit: unit.trim() }),
    ...(/^[0-7]$/.test(priority) && { priority: Number(priority) }),
    ...(boot !== '' && { boot }),
    ...(text !== '' && { text }),
    ...(from !== undefined && { since: from }),
    ...(to !== undefined && { until: to }),
  }
}

/** Why new entries cannot match the filter; null when they can. */
export function whyNotFollow(search: LogSearch): string | null {
  if (search.until !== '') return 'New entries are outside the time range. Clear its end to follow.'
  if (search.boot !== '' && search.boot !== 'current') return 'New entries belong to this boot. Select it to follow.'
  return null
}

/** The filter in the URL, which survives a reload and can be shared. */
export function useLogSearch(): [LogSearch, (change: Partial<LogSearch>) => void] {
  const router = useRouter()
  const location = useLocation()
  const { pathname, searchStr } = location
  const search = useMemo(() => {
    const params = new URLSearchParams(searchStr)
    const value = (name: (typeof NAMES)[number]) => params.get(name) ?? ''
    return {
      unit: value('unit'),
      priority: value('priority'),
      boot: value('boot'),
      text: value('text'),
      since: value('since'),
      until: value('until'),
    }
  }, [searchStr])
  const change = (values: Partial<LogSearch>) => {
    const params = new URLSearchParams(searchStr)
    for (const name of NAMES) {
      const value = values[name]
      if (value === '') params.delete(name)
      else if (value !== undefined) params.set(name, value)
    }
    router.history.replace(`${pathname}?${params.toString()}`)
  }
  return [search, change]
}
