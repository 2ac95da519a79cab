import { expect, it } from 'vitest'
import { activityOf } from './vm-activity.ts'

const progress = { done: 429, total: 1000, unit: 'bytes' } as const
const migration = { kind: 'vm.migrate', title: 'Migrate to to bravo', status: 'running', progress } as const

it('names the target and the progress of a migration', () => {
  expect(activityOf(migration)).toEqual({ text: 'Migrating to bravo', percent: 42 })
  expect(activityOf({ ...migration, kind: 'vm.revert', progress: null })).toEqual({ text: 'Reverting', percent: null })
})

it('leaves brief and finished tasks to the power state', () => {
  expect(activityOf({ ...migration, kind: 'vm.start' })).toBeUndefined()
  expect(activityOf({ ...migration, status: 'succeeded' })).toBeUndefined()
})
