import { describe, expect, it } from 'vitest'
import { filesInRotation, nameOf, sourceOf } from './rotation.ts'
import { resultOf } from './run-file.ts'
import { dateOf, lineOf, parseRuns, type Run, readRuns } from './run-log.ts'
import { asManyAsFit, dueLines, dueTable, schedule } from './schedule.ts'

const runs = parseRuns(`# a comment
recent 0123abcd 2026-03-01T10:00Z passed 4 60
mended 0123abcd 2026-02-02T10:00Z passed 4 300
mended 0123abcd 2026-02-01T10:00Z failed 3 3000
old 0123abcd 2026-01-01T10:00Z passed 4 1200
broken 0123abcd 2026-01-02T10:00Z passed 4 600
broken 4567abcd+ 2026-03-02T10:00Z failed 0 5
skipping 0123abcd 2026-02-01T10:00Z incomplete 2 1000
deleted 0123abcd 2026-01-01T10:00Z failed 0 5
`)
const entries = schedule(['recent', 'mended', 'old', 'broken', 'skipping', 'new'], runs)

describe('the log', () => {
  it('reads what it writes', () => {
    const date = dateOf(new Date('2026-03-04T05:06:07Z'))
    const run: Run = { file: 'bios', commit: '0123abcd+', date, result: 'passed', tests: 2, seconds: 8 }
    expect(parseRuns(`${lineOf(run)}\n`)).toEqual([run])
  })

  it('names a damaged line', () => {
    expect(() => parseRuns('# a comment\n<<<<<<< HEAD\n')).toThrow('runs.txt:2')
  })

  it('of this repository is intact', () => {
    expect(readRuns()).not.toEqual([])
  })
})

describe('the rotation', () => {
  it('has the emulated tests, and those with long variants, also in a stage', () => {
    const files = filesInRotation()
    const expected = ['overlay', 'containers/hardware', 'containers/overlay', 'mgmt/src/vms/lifecycle/vm.kills']
    expect(files).toEqual(expect.arrayContaining(expected))
    expect(files).not.toContain('containers/contracts')
  })

  it.each([
    ['system', 'tests/system/overlay.test.ts'],
    ['containers', 'tests/containers/overlay.test.ts'],
    ['integration', 'mgmt/src/overlay.test.ts'],
  ])('finds a file of the project %s by its name', (project, path) => {
    expect(sourceOf(nameOf(path))).toEqual({ project, path })
  })
})

describe('the schedule', () => {
  it('puts files first that never ran, then those that did not pass, then the oldest', () => {
    expect(entries.map(({ file }) => file)).toEqual(['new', 'skipping', 'broken', 'old', 'mended', 'recent'])
  })

  it('does not expect a file to be quick because it failed early', () => {
    expect(entries.map(({ seconds }) => seconds)).toEqual([900, 1000, 600, 1200, 300, 60])
  })

  it('fills the time with what fits, by the time that runs really took', () => {
    const chosen = (seconds: number, slowness: number) => {
      let left = seconds
      const files: string[] = []
      for (const entry of asManyAsFit(entries, () => left)) {
        files.push(entry.file)
        left -= entry.seconds * slowness
      }
      return files
    }
    expect(chosen(1600, 1)).toEqual(['new', 'broken', 'recent'])
    expect(chosen(1600, 2)).toEqual(['new'])
    expect(chosen(59, 1)).toEqual([])
  })

  it('is printed with the last run of each file', () => {
    expect(dueTable(entries)).toContain('| new | never run | ? |')
    expect(dueTable(entries)).toContain('| broken | failed on 2026-03-02 at 4567abcd+ | 10 |')
    expect(dueLines(entries.slice(0, 3))).toEqual([
      'never run: new',
      'failed or incomplete: skipping (2026-02-01), broken (2026-03-02)',
    ])
  })
})

it.each([
  ['passed', 0, { passed: 3, failed: 0, skipped: 0 }],
  ['incomplete', 0, { passed: 3, failed: 0, skipped: 1 }],
  ['incomplete', 0, { passed: 0, failed: 0, skipped: 0 }],
  ['failed', 1, { passed: 2, failed: 1, skipped: 0 }],
  ['failed', 1, { passed: 3, failed: 0, skipped: 0 }],
])('a run is %s with exit code %i and %j', (result, exitCode, counts) => {
  expect(resultOf(exitCode, counts)).toBe(result)
})
