import { z } from 'zod'

export const WEEKDAYS = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'] as const
export const Weekday = z.enum(WEEKDAYS)
export const DEFAULT_WEEKDAY = 'sunday'

const isTimeZone = (name: string): boolean => {
  try {
    new Intl.DateTimeFormat('en', { timeZone: name })
    return true
  } catch {
    return false
  }
}

/** What all schedules have in common. */
export const clockFields = {
  time: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'use hours and minutes, such as 02:30')
    .default('02:00')
    .meta({ description: 'hours and minutes; an hourly schedule uses only the minutes' }),
  timeZone: z.string().max(64).refine(isTimeZone, 'use the name of a time zone, such as Europe/Berlin').default('UTC'),
}

/** When something is done. `schedule.rules.ts` says when it is due. */
export const Schedule = z
  .strictObject({
    every: z.enum(['once', 'hour', 'day', 'week']),
    date: z.iso.date().optional().meta({ description: 'date of a one-time schedule, such as 2026-12-31' }),
    weekdays: z
      .array(Weekday)
      .min(1)
      .max(7)
      .default([DEFAULT_WEEKDAY])
      .meta({ description: 'day of a weekly schedule' }),
    ...clockFields,
  })
  .refine(({ every, date }) => every !== 'once' || date !== undefined, { path: ['date'], error: 'choose a date' })
export type Schedule = z.infer<typeof Schedule>
