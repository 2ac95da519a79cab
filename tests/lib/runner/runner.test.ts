import { describe, expect, it } from 'vitest'
import { entriesOf, filesInRotation, nameOf, sourceOf } from './rotation.ts'
import { resultOf } from './run-file.ts'
import { dateOf, lineOf, parseRuns, type Run, readRuns } from './run-log.ts'
import { dueLines, dueTable, schedule } from './schedule.ts'
import { nextToStart, packed, secondsOf } from './side-by-side.ts'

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
    const expected = [
      'bios',
      'kernel/nfs',
      'containers/hardware',
      'containers/overlay',
      'mgmt/src/vms/lifecycle/vm.kills',
    ]
    expect(files).toEqual(expect.arrayContaining(expected))
    expect(files).not.toContain('containers/contracts')
  })

  it.each([
    ['system', 'tests/system/overlay.test.ts'],
    ['kernel', 'tests/kernel/overlay.test.ts'],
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

  it('is printed with the last run of each file', () => {
    expect(dueTable(entries)).toContain('| new | never run | ? |')
    expect(dueTable(entries)).toContain('| broken | failed on 2026-03-02 at 4567abcd+ | 10 |')
    expect(dueLines(entries.slice(0, 3))).toEqual([
      'never run: new',
      'failed or incomplete: skipping (2026-02-01), broken (2026-03-02)',
    ])
  })
})

describe('files side by side', () => {
  const job = (file: string, seconds: number, cores = 1, isEmulated = true) => ({
    file,
    seconds,
    cores,
    isEmulated,
    last: undefined,
  })
  const [long, short, pair, lab] = [job('long', 900), job('short', 100), job('pair', 500, 2), job('lab', 50, 1, false)]
  const beside = (secondsLeft: number) => [{ job: job('running', 1000), secondsLeft }]

  it('are the most urgent ones that end in time', () => {
    expect(nextToStart([long, short], beside(10), 2, 900)).toBe(long)
    expect(nextToStart([long, short], beside(10), 2, 899)).toBe(short)
    expect(nextToStart([long, short], [], 2, 99)).toBeUndefined()
  })

  it('do not delay one that waits for both processors', () => {
    expect(nextToStart([pair, long, short], beside(200), 2, Infinity)).toBe(short)
    expect(nextToStart([pair, long, short], beside(99), 2, Infinity)).toBeUndefined()
    expect(nextToStart([pair], beside(99), 3, Infinity)).toBe(pair)
    expect(nextToStart([pair], [], 1, Infinity)).toBe(pair)
  })

  it('are never an emulated host and another suite', () => {
    expect(nextToStart([lab], beside(200), 8, Infinity)).toBeUndefined()
  })

  it('take less time in a whole round when they are packed', () => {
    const jobs = [job('first', 800), pair, lab, long, short]
    expect([secondsOf(jobs, 1), secondsOf(jobs, 2), secondsOf(packed(jobs), 2)]).toEqual([2350, 2250, 1450])
  })

  it('get a second processor for a second host', () => {
    const cores = (file: string) => entriesOf([file])[0]?.cores
    expect(['guests', 'release', 'containers/overlay'].map(cores)).toEqual([1, 1, 1])
    expect(['live-migration', 'kernel/overlay', 'netboot-host', 'update'].map(cores)).toEqual([2, 2, 2, 2])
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
