import type { Schedule } from '../../../mgmt/src/core/lib/schedule.schema.ts'
import { Checkbox } from '../ui/Checkbox.tsx'
import { Combobox } from '../ui/Combobox.tsx'
import { Field } from '../ui/Field.tsx'
import { Input } from '../ui/Input.tsx'
import { Select } from '../ui/Select.tsx'
import { everyOptions, TIME_ZONES, WEEKDAYS } from './schedule.ts'

type Props = {
  value: Schedule
  onChange: (value: Schedule) => void
  /** By field, as the API returns them. */
  errors?: Partial<Record<string, string>>
  /** Whether it may also run only once. */
  withOnce?: boolean
  /** A weekly schedule has exactly one weekday. */
  oneWeekday?: boolean
}

/** Edits a schedule: once, hourly, daily or weekly. */
export function ScheduleField({ value, onChange, errors = {}, withOnce = false, oneWeekday = false }: Props) {
  const { every, date, time, weekdays, timeZone } = value
  const set = (change: Partial<Schedule>) => onChange({ ...value, ...change })
  // The service refuses a date or weekdays that the frequency does not use.
  const setEvery = (next: Schedule['every']) => {
    if (next !== every) onChange({ every: next, time, timeZone, weekdays: ['sunday'] })
  }
  const toggle = (day: (typeof weekdays)[number], isOn: boolean) =>
    set({ weekdays: isOn ? [...weekdays, day] : weekdays.filter(each => each !== day) })
  return (
    <>
      <Field label={withOnce ? 'Frequency' : 'Every'} error={errors.every}>
        <Select options={everyOptions(withOnce)} value={every} onChange={setEvery} />
      </Field>
      {every === 'once' && (
        <Field label="Date" error={errors.date && 'Choose a date.'}>
          <Input type="date" value={date ?? ''} onChange={event => set({ date: event.target.value || undefined })} />
        </Field>
      )}
      {every === 'week' && oneWeekday && (
        <Field label="Weekday" error={errors.weekday}>
          <Select options={WEEKDAYS} value={weekdays[0] ?? ''} onChange={day => set({ weekdays: [day] })} />
        </Field>
      )}
      {every === 'week' && !oneWeekday && (
        <fieldset className="flex flex-col gap-1.5">
          <legend className="mb-1.5 text-sm font-medium">Weekdays</legend>
          <div className="flex flex-wrap gap-x-4 gap-y-1.5">
            {WEEKDAYS.map(day => (
              <Checkbox
                key={day.value}
                label={day.label}
                checked={weekdays.includes(day.value)}
                onChange={isOn => toggle(day.value, isOn)}
              />
            ))}
          </div>
          {errors.weekdays && <p className="text-xs text-bad">Choose a weekday.</p>}
        </fieldset>
      )}
      <Field
        label="Time"
        hint={every === 'hour' ? 'Only the minutes are used.' : undefined}
        error={errors.time && 'Enter hours and minutes.'}
      >
        <Input type="time" value={time} onChange={event => set({ time: event.target.value })} />
      </Field>
      {every !== 'hour' && (
        <Field label="Time zone" error={errors.timeZone}>
          <Combobox items={TIME_ZONES} value={timeZone} onChange={zone => set({ timeZone: zone ?? timeZone })} />
        </Field>
      )}
    </>
  )
}
