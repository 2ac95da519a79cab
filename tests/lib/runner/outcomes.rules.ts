import { countsOf, type Report } from '../report.ts'
import type { Result, Run } from './run-log.ts'

/** What one start of Vitest says about each of its files. Pure. */

export interface Ending {
  report: Report
  exitCode: number
  /** Errors outside of any test or hook. Files share their workers, so these may come from any of them. */
  unhandled: readonly string[]
  seconds: number
}

type FileReport = Report['testResults'][number]

const spanOf = ({ startTime, endTime }: FileReport) => Math.max(endTime - startTime, 1)

function resultOf(file: FileReport): Result {
  const { passed, failed, skipped } = countsOf({ testResults: [file] })
  if (file.status === 'failed' || failed > 0) return 'failed'
  return skipped > 0 || passed === 0 ? 'incomplete' : 'passed'
}

/** The seconds of the files add up to those of the batch, so that they predict the next one. */
export function outcomeOf(path: string, ending: Ending): Pick<Run, 'result' | 'tests' | 'seconds'> {
  const { report, exitCode, unhandled, seconds } = ending
  const own = report.testResults.find(({ name }) => name.endsWith(`/${path}`))
  if (own === undefined) return { result: 'failed', tests: 0, seconds: Math.ceil(seconds) }
  const isExplained = exitCode === 0 || report.testResults.some(file => resultOf(file) === 'failed')
  const share = spanOf(own) / report.testResults.reduce((sum, file) => sum + spanOf(file), 0)
  return {
    result: isExplained && unhandled.length === 0 ? resultOf(own) : 'failed',
    tests: countsOf({ testResults: [own] }).passed,
    seconds: Math.ceil(seconds * share),
  }
}
