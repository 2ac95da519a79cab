import { isDeepStrictEqual } from 'node:util'
import { DEFAULT_WEEKDAY, type Schedule } from '../lib/schedule.schema.ts'
import { invalidField } from './invalid-field.ts'

/*
 * Refuses what a schedule would ignore or guess. The schemas cannot, because they also read stored schedules and settings
 * reports. A stored value can always be sent back.
 */

/** `Intl` reads BST as Bangladesh, and EST as New York without summer time. The exceptions have one meaning. */
const ABBREVIATION = /^(?!GMT|UCT|[CEMW]ET)[A-Z]{2}T$/i

type InZone = Pick<Schedule, 'timeZone'>

/** `path` leads to the object with the time zone, and ends in a dot. */
export function checkTimeZone(path: string, wanted: InZone | null | undefined, stored?: InZone | null): void {
  if (!wanted || wanted.timeZone === stored?.timeZone || !ABBREVIATION.test(wanted.timeZone)) return
  const message = `"${wanted.timeZone}" is an abbreviation, which can mean several time zones. Use the name of a time zone, such as Europe/London.`
  throw invalidField(`${path}timeZone`, message)
}

/** For a field that has no effect. `harmless` are its default and its stored value, which clients send unasked. */
export function refuseUnused(path: string, value: unknown, harmless: readonly unknown[], message: string): void {
  if (value !== undefined && !harmless.some(each => isDeepStrictEqual(each, value))) throw invalidField(path, message)
}

export const ONLY_WEEKLY = 'Only a weekly schedule has weekdays. Run it every week, or leave them out.'

/** For the field `schedule` of a request. */
export function checkSchedule(wanted: Schedule | undefined, stored: Schedule | undefined): void {
  if (wanted === undefined) return
  checkTimeZone('schedule.', wanted, stored)
  if (wanted.every !== 'week')
    refuseUnused('schedule.weekdays', wanted.weekdays, [[DEFAULT_WEEKDAY], stored?.weekdays], ONLY_WEEKLY)
  const onlyOnce = 'Only a one-time schedule has a date. Run it once, or leave the date out.'
  if (wanted.every !== 'once') refuseUnused('schedule.date', wanted.date, [stored?.date], onlyOnce)
}
