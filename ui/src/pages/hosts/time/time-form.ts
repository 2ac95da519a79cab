import type { TimeConfig } from '../../../../../mgmt/api-types.ts'

/** Splits servers at spaces, commas and line breaks, without duplicates. */
export function serversOf(text: string): string[] {
  return [...new Set(text.split(/[\s,;]+/).filter(Boolean))]
}

/** Readable offset of a clock. */
export function offsetText(milliseconds: number | null): string {
  if (milliseconds === null) return '–'
  const size = Math.abs(milliseconds)
  if (size < 0.05) return 'none'
  const text = size < 1000 ? `${size.toFixed(size < 10 ? 1 : 0)} ms` : `${(size / 1000).toFixed(1)} s`
  return `${text} ${milliseconds > 0 ? 'behind' : 'ahead'}`
}

/** Local time in a zone; UTC when the browser does not know the zone. */
export function timeIn(zone: string, now: number): string {
  const options = { dateStyle: 'medium', timeStyle: 'medium', hour12: false } as const
  try {
    return new Intl.DateTimeFormat('en', { ...options, timeZone: zone }).format(now)
  } catch {
    return `${new Intl.DateTimeFormat('en', { ...options, timeZone: 'UTC' }).format(now)} UTC`
  }
}

export function sameConfig(a: TimeConfig, b: TimeConfig): boolean {
  return a.timeZone === b.timeZone && a.ntpServers.join('\n') === b.ntpServers.join('\n')
}
