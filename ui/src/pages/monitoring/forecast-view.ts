import type { PoolForecast } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'
import { formatBytes, plural } from '../../util/units.ts'

const DAY_MS = 86_400_000
const [BAD_DAYS, WARN_DAYS] = [7, 30]

const WITHOUT_DATE: Record<Exclude<PoolForecast['status'], 'filling'>, { tone: Tone; label: string }> = {
  full: { tone: 'bad', label: 'Full' },
  stable: { tone: 'ok', label: 'Not full within a year' },
  unknown: { tone: 'neutral', label: 'Needs a day of history' },
  offline: { tone: 'neutral', label: 'No forecast while offline' },
}

/** When a pool will be full, no more precisely than a trend can tell. */
export function forecastView({ status, fullAt }: PoolForecast, now: number): { tone: Tone; label: string } {
  if (status !== 'filling') return WITHOUT_DATE[status]
  const days = Math.round((Date.parse(fullAt ?? '') - now) / DAY_MS)
  const time = days < 60 ? plural(days, 'day') : plural(Math.round(days / 30), 'month')
  return {
    tone: days <= BAD_DAYS ? 'bad' : days <= WARN_DAYS ? 'warn' : 'neutral',
    label: days < 1 ? 'Full within a day' : `Full in about ${time}`,
  }
}

export const growthText = ({ growthBytesPerDay: bytes }: PoolForecast): string =>
  bytes === null ? '–' : `${bytes > 0 ? '+' : ''}${formatBytes(bytes)} a day`
