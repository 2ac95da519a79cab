import type { Schedule } from '../../../mgmt/src/core/lib/schedule.schema.ts'

const EVERY = [
  { value: 'once', label: 'Once' },
  { value: 'hour', label: 'Hour' },
  { value: 'day', label: 'Day' },
  { value: 'week', label: 'Week' },
] as const

export const everyOptions = (withOnce: boolean) => EVERY.filter(({ value }) => withOnce || value !== 'once')

export const WEEKDAYS = (['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'] as const).map(
  value => ({ value, label: value.charAt(0).toUpperCase() + value.slice(1) }),
)

export const ownZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC'

/** The time zones that the browser knows; it omits UTC. */
export const TIME_ZONES = [...new Set(['UTC', ownZone(), ...Intl.supportedValuesOf('timeZone')])].map(value => ({
  value,
  label: value,
}))

const dayText = (weekdays: Schedule['weekdays']): string =>
  WEEKDAYS.filter(({ value }) => weekdays.includes(value))
    .map(({ label }) => label)
    .join(', ')

/** "Every day at 02:00 (Europe/Berlin)" */
export function scheduleText({ every, date, time, weekdays, timeZone }: Schedule): string {
  if (every === 'hour') return `Every hour at minute ${time.slice(3)}`
  const when = `at ${time} (${timeZone})`
  if (every === 'once') return `On ${date} ${when}`
  return every === 'day' ? `Every day ${when}` : `Every ${dayText(weekdays)} ${when}`
}
