import { appendFileSync, readFileSync } from 'node:fs'
import { inRepo } from '../paths.ts'

/** Lines are only appended, and git merges them by union (.gitattributes), so their order means nothing. */
export const RUN_LOG = 'tests/system/runs.txt'

/** `incomplete`: no test failed, but some were skipped. That is no pass. */
export type Result = 'passed' | 'failed' | 'incomplete'

/** One run of a whole file. */
export interface Run {
  /** As `nameOf` in rotation.ts spells it. */
  file: string
  /** Ends with `+` when the work tree had uncommitted changes. */
  commit: string
  /** When the run ended: ISO 8601 in UTC, to the minute, so that dates compare as text. */
  date: string
  result: Result
  /** How many tests passed. */
  tests: number
  seconds: number
}

const LINE = /^(\S+) ([0-9a-f]{7,40}\+?) (\d{4}-\d\d-\d\dT\d\d:\d\dZ) (passed|failed|incomplete) (\d+) (\d+)$/

export const dateOf = (time: Date) => `${time.toISOString().slice(0, 16)}Z`

export const lineOf = ({ file, commit, date, result, tests, seconds }: Run) =>
  [file, commit, date, result, tests, seconds].join(' ')

/** The runs of a log, oldest first. */
export function parseRuns(text: string): Run[] {
  const runs = text.split('\n').flatMap((line, index) => {
    if (line === '' || line.startsWith('#')) return []
    const [, file, commit = '', date = '', result, tests, seconds] = LINE.exec(line) ?? []
    if (file === undefined) throw new Error(`${RUN_LOG}:${index + 1} is not the record of a run: ${line}`)
    return [{ file, commit, date, result: result as Result, tests: Number(tests), seconds: Number(seconds) }]
  })
  return runs.sort((a, b) => a.date.localeCompare(b.date))
}

export const readRuns = () => parseRuns(readFileSync(inRepo(RUN_LOG), 'utf8'))

export const appendRun = (run: Run) => appendFileSync(inRepo(RUN_LOG), `${lineOf(run)}\n`)
