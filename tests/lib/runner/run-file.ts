import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, rmSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { inRepo } from '../paths.ts'
import { type Counts, countsOf, readReport } from '../report.ts'
import { sourceOf } from './rotation.ts'
import type { Result, Run } from './run-log.ts'

/** An error outside of any test, as in a hook, only shows in the exit code. */
export function resultOf(exitCode: number, { passed, failed, skipped }: Counts): Result {
  if (exitCode !== 0 || failed > 0) return 'failed'
  return skipped > 0 || passed === 0 ? 'incomplete' : 'passed'
}

/** vitest exits with 128 plus the number of the signal that interrupted it. */
const INTERRUPTED = [130, 143]

type Outcome = Pick<Run, 'result' | 'tests' | 'seconds'>

/**
 * Runs a whole file, with all its variants. Files that run at the same time need different lanes. Returns undefined
 * when it was interrupted.
 */
export async function runFile(file: string, lane: number): Promise<Outcome | undefined> {
  const reportPath = inRepo(`build/system-reports/${file}.json`)
  rmSync(reportPath, { force: true })
  const tree = inRepo('build/tree')
  // With KEEP, a file would continue on the machine of an earlier run, and leave out its last stage. With QUICK, it
  // would not run the image.
  const env = {
    ...process.env,
    FULL: '1',
    TEST_LANE: String(lane),
    TEST_ARTIFACTS: file,
    KEEP: undefined,
    QUICK: undefined,
    PACKED: existsSync(tree) ? tree : undefined,
  }
  const reporters = ['--reporter=verbose', '--reporter=json', `--outputFile.json=${reportPath}`]
  const { project, path } = sourceOf(file)
  const args = ['run', '--project', project, ...reporters, path]
  const began = performance.now()
  const vitest = spawn(inRepo('node_modules/.bin/vitest'), args, { cwd: inRepo('.'), env })
  for (const input of [vitest.stdout, vitest.stderr])
    createInterface({ input }).on('line', line => console.log(`${file} | ${line}`))
  const [exitCode] = (await once(vitest, 'exit')) as [number | null]
  if (exitCode === null || INTERRUPTED.includes(exitCode)) return undefined
  const counts = countsOf(readReport(reportPath) ?? { testResults: [] })
  const seconds = Math.round((performance.now() - began) / 1000)
  return { result: resultOf(exitCode, counts), tests: counts.passed, seconds }
}
