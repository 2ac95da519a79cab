import { matchesGlob } from 'node:path'
import { describe, expect, it } from 'vitest'
import { repoFiles } from '../../repo/files.ts'
import { BESIDE_SOURCES, integrationFiles, NOT_HERE } from '../integration-files.ts'
import type { Report } from '../report.ts'
import { mainPaths } from '../suite/main-paths.ts'
import { type Ending, outcomeOf } from './outcomes.rules.ts'
import { due, filesInRotation, jobsOf, nameOf, sourceOf } from './rotation.ts'
import { dateOf, lineOf, parseRuns, type Run, readRuns } from './run-log.ts'
import { dueLines, dueTable, schedule } from './schedule.ts'
import { batched, nextToStart, packed, secondsOf } from './side-by-side.ts'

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
const entries = schedule(['recent', 'mended', 'old', 'broken', 'skipping', 'new'], runs, () => 900)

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
  it('has every file that make test leaves out, once', () => {
    const integration = integrationFiles()
    const matches = (path: string, globs: string[]) => globs.some(glob => matchesGlob(path, glob))
    const isElsewhere = (path: string) =>
      !integration.includes(path) && matches(path, [...BESIDE_SOURCES, ...NOT_HERE, 'tests/repo/**'])
    const inRotation = filesInRotation().map(file => sourceOf(file).path)
    const run = new Set([...mainPaths(), ...inRotation])
    expect(repoFiles().filter(path => /\.test\.tsx?$/.test(path) && !isElsewhere(path) && !run.has(path))).toEqual([])
    expect(new Set(inRotation).size).toBe(inRotation.length)
  })

  it('has a main path only for its long variants, also those of a stage', () => {
    const files = filesInRotation()
    expect(files).toEqual(expect.arrayContaining(['containers/cluster', 'mgmt/src/vms/recovery/walk']))
    expect(files).not.toContain('e2e/01-setup')
  })

  it.each([
    ['system', 'tests/system/overlay.test.ts'],
    ['kernel', 'tests/kernel/overlay.test.ts'],
    ['containers', 'tests/containers/overlay.test.ts'],
    ['e2e', 'tests/e2e/overlay.test.ts'],
    ['integration', 'tests/fuzz/overlay.test.ts'],
    ['integration', 'mgmt/src/overlay.test.ts'],
  ])('finds a file of the project %s by its name', (project, path) => {
    expect(sourceOf(nameOf(path))).toMatchObject({ project, path })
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
    files: [file],
    seconds,
    cores,
    isEmulated,
    batch: undefined,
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
    const cores = (file: string) => jobsOf(due([file]))[0]?.cores
    expect(['guests', 'release', 'containers/overlay'].map(cores)).toEqual([1, 1, 1])
    expect(['live-migration', 'kernel/overlay', 'netboot-host', 'update'].map(cores)).toEqual([2, 2, 2, 2])
  })
})

describe('a batch', () => {
  it('has short files of one project, in their order, but none that failed', () => {
    const failed = runs.find(({ result }) => result === 'failed')
    const names = ['mgmt/a', 'e2e/a', 'containers/a', 'containers/b', 'mgmt/failed', 'fuzz/b', 'e2e/b', 'mgmt/c']
    const jobs = jobsOf(names.map(file => ({ file, seconds: 10, last: file === 'mgmt/failed' ? failed : undefined })))
    expect(batched(jobs, 25).map(({ files, seconds }) => `${files} ${seconds}`)).toEqual([
      'mgmt/a,fuzz/b 20',
      'e2e/a,e2e/b 20',
      'containers/a 10',
      'containers/b 10',
      'mgmt/failed 10',
      'mgmt/c 10',
    ])
  })

  const file = (name: string, status: string, tests: string[], endTime = 1000): Report['testResults'][number] => ({
    name: `/repo/${name}`,
    status,
    startTime: 0,
    endTime,
    assertionResults: tests.map(each => ({ fullName: '', status: each })),
  })
  const good = file('good', 'passed', ['passed', 'passed'], 3000)
  const outcomes = (other: typeof good, more: Partial<Ending> = {}) => {
    const ending = { report: { testResults: [good, other] }, exitCode: 0, unhandled: [], seconds: 8, ...more }
    return ['good', 'other'].map(path => Object.values(outcomeOf(path, ending)).join(' '))
  }

  it.each([
    ['passed 1 2', 0, file('other', 'passed', ['passed'])],
    ['incomplete 1 2', 0, file('other', 'passed', ['passed', 'skipped'])],
    ['incomplete 0 2', 0, file('other', 'passed', [])],
    ['failed 1 2', 1, file('other', 'failed', ['passed', 'failed'])],
    ['failed 1 2', 1, file('other', 'failed', ['passed'])],
    ['failed 0 8', 0, file('another', 'passed', ['passed'])],
  ])('records %s beside a file that passed (%#)', (expected, exitCode, other) => {
    expect(outcomes(other, { exitCode })).toEqual(['passed 2 6', expected])
  })

  it('fails as a whole after an error that belongs to no file', () => {
    expect(outcomes(file('other', 'passed', ['passed']), { exitCode: 1 })).toEqual(['failed 2 6', 'failed 1 2'])
    expect(outcomes(file('other', 'failed', []), { exitCode: 1, unhandled: ['late'] })[0]).toBe('failed 2 6')
  })
})
