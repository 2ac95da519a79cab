import { existsSync, readFileSync } from 'node:fs'

/** The used part of what vitest's reporter `json` writes, in Jest's format. */
export interface Report {
  testResults: {
    name: string
    status: string
    /** Set for a file that could not be run. */
    message?: string
    /** Milliseconds since 1970. */
    startTime: number
    endTime: number
    assertionResults: { fullName: string; status: string; failureMessages?: string[] }[]
  }[]
}

/** Undefined when vitest ended before it wrote the report. */
export const readReport = (path: string): Report | undefined =>
  existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Report) : undefined

export interface Counts {
  passed: number
  failed: number
  /** Whatever neither passed nor failed. */
  skipped: number
}

export function countsOf({ testResults }: Report): Counts {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults)
  const count = (wanted: string) => tests.filter(({ status }) => status === wanted).length
  const [passed, failed] = [count('passed'), count('failed')]
  return { passed, failed, skipped: tests.length - passed - failed }
}
