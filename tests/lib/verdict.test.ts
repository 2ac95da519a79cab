import { expect, it } from 'vitest'
import { type Stage, verdictOf } from './verdict.ts'

function stage(exitCode: number, ...statuses: string[]): Stage {
  const assertionResults = statuses.map((status, index) => ({ fullName: `test ${index}`, status }))
  const file = { name: '/repo/a.test.ts', status: exitCode === 0 ? 'passed' : 'failed', startTime: 0, endTime: 1 }
  return { name: 'unit', exitCode, report: { testResults: [{ ...file, assertionResults }] } }
}

it('a skipped test is named, and fails only a strict run', () => {
  const stages = [stage(0, 'passed', 'skipped', 'todo')]
  const line = 'a.test.ts: 2 skipped, beginning with "test 1"'
  expect(verdictOf(stages, { strict: false })).toEqual({ passed: 1, failed: 0, failures: [], leftOut: [line] })
  expect(verdictOf(stages, { strict: true })).toEqual({ passed: 1, failed: 2, failures: [line], leftOut: [] })
})

it('a failed test, a failed hook and a stage without a report each count once', () => {
  const stages = [stage(1, 'passed', 'failed'), stage(1, 'skipped'), { name: 'lint', exitCode: 2, report: undefined }]
  expect(verdictOf(stages, { strict: false })).toEqual({
    passed: 1,
    failed: 3,
    failures: ['a.test.ts: test 1', 'a.test.ts: failed outside of its tests', 'lint: exit code 2'],
    leftOut: [],
  })
})

it('an unhandled error fails a stage whose tests all passed', () => {
  expect(verdictOf([{ ...stage(0, 'passed'), exitCode: 1 }], { strict: false }).failures).toEqual(['unit: exit code 1'])
})
