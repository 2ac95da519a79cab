import { basename } from 'node:path'
import { countsOf, type Report } from './report.ts'

export interface Stage {
  name: string
  exitCode: number
  /** Undefined for a stage that is not made of tests, or that died. */
  report: Report | undefined
}

export interface Verdict {
  passed: number
  failed: number
  /** A line for each failure. */
  failures: string[]
  /** A line for each file with tests that were skipped, for want of a tool or a privilege. */
  leftOut: string[]
}

/** The result of all stages. With `strict`, as in CI, a skipped test has failed. */
export function verdictOf(stages: readonly Stage[], { strict }: { strict: boolean }): Verdict {
  const verdict: Verdict = { passed: 0, failed: 0, failures: [], leftOut: [] }
  const fail = (line: string, count = 1) => {
    verdict.failed += count
    verdict.failures.push(line)
  }
  for (const { name: stage, exitCode, report } of stages) {
    const failedBefore = verdict.failed
    const skips: [line: string, count: number][] = []
    for (const result of report?.testResults ?? []) {
      const file = basename(result.name)
      const { passed, failed, skipped } = countsOf({ testResults: [result] })
      verdict.passed += passed
      for (const { fullName, status } of result.assertionResults) if (status === 'failed') fail(`${file}: ${fullName}`)
      // When a hook fails, vitest reports the tests behind it as skipped.
      if (failed === 0 && result.status === 'failed') fail(`${file}: failed outside of its tests`)
      else if (skipped > 0) {
        const first = result.assertionResults.find(({ status }) => status !== 'passed' && status !== 'failed')
        skips.push([
          `${file}: ${skipped} skipped, ${skipped > 1 ? 'beginning with ' : ''}"${first?.fullName}"`,
          skipped,
        ])
      }
    }
    // An unhandled error fails the run without failing a test.
    if (exitCode !== 0 && verdict.failed === failedBefore) fail(`${stage}: exit code ${exitCode}`)
    for (const [line, count] of skips) strict ? fail(line, count) : verdict.leftOut.push(line)
  }
  return verdict
}
