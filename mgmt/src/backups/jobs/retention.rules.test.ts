import { expect, it } from 'vitest'
import type { Backup } from '../catalog/backup.schema.ts'
import { BackupRetention } from './job.schema.ts'
import { expiredOn, missingCopies, previewRetention, retained } from './retention.rules.ts'

const DAY = 86_400_000
/** A Wednesday. */
const NOW = Date.parse('2027-01-06T12:00:00Z')
const keep = (rules: object) => BackupRetention.parse(rules)
const daysAgo = (days: number) => ({ time: new Date(NOW - days * DAY).toISOString() })
const dates = (backups: { time: string }[]) => backups.map(({ time }) => time.slice(0, 10))

it('keeps the last backup of each day, week, month and year', () => {
  const all = Array.from({ length: 800 }, (_, days) => daysAgo(days))
  expect(dates(retained(all, keep({ daily: 2, weekly: 3, monthly: 3, yearly: 3 }), 'UTC', NOW)).join(' ')).toBe(
    '2027-01-06 2027-01-05 2027-01-03 2026-12-31 2026-12-27 2026-11-30 2025-12-31',
  )
})

it('deletes nothing merely because time has passed, or a clock was wrong', () => {
  const old = [400, 500].map(daysAgo)
  expect(retained(old, keep({ daily: 2 }), 'UTC', NOW)).toEqual(old)
  const withFuture = [-900, -800, 1].map(daysAgo)
  expect(retained(withFuture, keep({ last: 1 }), 'UTC', NOW)).toEqual(withFuture)
  expect(() => keep({})).toThrow('keep at least one backup')
})

it('counts days in the time zone of the job', () => {
  const evening = [{ time: '2027-01-05T23:30:00.000Z' }, { time: '2027-01-05T22:30:00.000Z' }]
  expect(retained(evening, keep({ daily: 7 }), 'UTC', NOW)).toHaveLength(1)
  expect(retained(evening, keep({ daily: 7 }), 'Europe/Berlin', NOW)).toHaveLength(2)
})

it('gives the same result whether it is applied each day or once', () => {
  const rules = keep({ last: 2, daily: 5, weekly: 4, monthly: 6, yearly: 2 })
  let kept: { time: string; age: number }[] = []
  for (let age = 800; age >= 0; age--) kept = retained([...kept, { ...daysAgo(age), age }], rules, 'UTC', NOW)
  expect(kept.map(({ age }) => age)).toEqual(previewRetention({ every: 'day', weekdays: [] }, rules, NOW))
})

it('previews hourly and weekly schedules', () => {
  expect(previewRetention({ every: 'hour', weekdays: [] }, keep({ last: 3, daily: 2 }), NOW)).toEqual([0, 0, 0, 1])
  expect(previewRetention({ every: 'week', weekdays: ['sunday'] }, keep({ daily: 3 }), NOW)).toEqual([3, 10, 17])
})

const config = {
  enabled: true,
  backupTargetId: 'near',
  retention: keep({ last: 1 }),
  copyBackupTargetId: 'far',
  copyRetention: keep({ last: 2 }),
  schedule: { timeZone: 'UTC' },
}
const job = { id: 'job', config }
const ours = new Set(['web', 'db'])
const three = (fields: Partial<Backup> = {}) =>
  [1, 2, 3].map(
    (days): Backup => ({
      id: String(days),
      backupTargetId: 'near',
      backupJobId: 'job',
      vmId: 'web',
      vmName: 'web',
      consistency: 'crash',
      sizeBytes: 1,
      addedBytes: 1,
      ...daysAgo(days),
      ...fields,
    }),
  )
const names = (backups: Backup[]) => backups.map(({ vmId, id }) => `${vmId} ${id}`)

it('expires only the backups of an enabled job, VM by VM, with the rules of each target', () => {
  const others = [{ backupJobId: null }, { backupJobId: 'deleted' }, { vmId: 'deleted' }, { backupTargetId: 'far' }]
  const all = [{}, { vmId: 'db' }, ...others].flatMap(three)
  expect(names(expiredOn('near', all, [job], ours, NOW))).toEqual(['web 2', 'web 3', 'db 2', 'db 3'])
  expect(names(expiredOn('far', all, [job], ours, NOW))).toEqual(['web 3'])
  expect(expiredOn('near', all, [{ ...job, config: { ...config, enabled: false } }], ours, NOW)).toEqual([])
})

it('copies neither what is there nor what has expired there', () => {
  const copies = three({ backupTargetId: 'far' }).slice(1, 2)
  expect(names(missingCopies(job, { originals: three(), copies }, ours, NOW))).toEqual(['web 1'])
})
