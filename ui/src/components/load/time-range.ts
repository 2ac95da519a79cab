import { useSearchParam } from '../page.ts'

/** The `seconds` before `end`, in Unix seconds. Without `end`, the range ends now and charts keep scrolling. */
export type TimeRange = { seconds: number; end?: number }

export const SPANS = [
  { value: '600', label: 'Last 10 minutes' },
  { value: '3600', label: 'Last hour' },
  { value: '21600', label: 'Last 6 hours' },
  { value: '86400', label: 'Last day' },
  { value: '604800', label: 'Last week' },
  { value: '2592000', label: 'Last 30 days' },
  { value: '31536000', label: 'Last year' },
] as const

/** The last hour is stored at a finer resolution. */
const FINE_SECONDS = 3600
const MIN_SECONDS = { fine: 60, coarse: 3600 }

/** The selected part of a chart, widened if necessary to contain enough points for a line. */
export function zoomedTo(from: number, to: number, now: number): TimeRange {
  const least = from > now - FINE_SECONDS ? MIN_SECONDS.fine : MIN_SECONDS.coarse
  const seconds = Math.max(least, Math.round(to - from))
  return { seconds, end: Math.min(Math.round(now), Math.round((from + to + seconds) / 2)) }
}

/** The range moved by its own length, into the past or back; ends at now. */
export function moved({ seconds, end }: TimeRange, direction: -1 | 1, now: number): TimeRange {
  const next = Math.round((end ?? now) + (direction * seconds) / 2)
  return next >= now ? { seconds } : { seconds, end: next }
}

export const toText = ({ seconds, end }: TimeRange): string => (end === undefined ? `${seconds}` : `${seconds}-${end}`)

export function fromText(text: string): TimeRange | undefined {
  const [, seconds, end] = /^(\d{2,8})(?:-(\d{9,10}))?$/.exec(text) ?? []
  if (seconds === undefined || Number(seconds) < MIN_SECONDS.fine || Number(seconds) > 31_622_400) return undefined
  return { seconds: Number(seconds), ...(end === undefined ? {} : { end: Number(end) }) }
}

/** The time range of charts, in the page's URL. */
export function useTimeRange(): [TimeRange, (range: TimeRange) => void] {
  const [text, setText] = useSearchParam('window', '600')
  return [fromText(text) ?? { seconds: 600 }, range => setText(toText(range))]
}
