import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { inRepo } from '../paths.ts'
import { readReport } from '../report.ts'
import { readUnhandled } from '../unhandled-errors.ts'
import type { Ending } from './outcomes.rules.ts'
import { sourceOf } from './rotation.ts'

/** vitest exits with 128 plus the number of the signal that interrupted it. */
const INTERRUPTED = [130, 143]

interface Options {
  /** Batches that run at the same time need different ones. */
  lane: number
  withLongVariants: boolean
  timeoutMs: number | undefined
}

/** Runs whole files of one project. Returns undefined when it was interrupted, or has timed out. */
export async function runBatch(files: readonly string[], options: Options): Promise<Ending | undefined> {
  const [first = ''] = files
  const results = inRepo(`build/system-reports/${first}`)
  rmSync(results, { force: true, recursive: true })
  const tree = inRepo('build/tree')
  // With KEEP, a file would continue on the machine of an earlier run, and leave out its last stage. With QUICK, it
  // would not run the image.
  const env = {
    ...process.env,
    FULL: options.withLongVariants ? '1' : undefined,
    TEST_LANE: String(options.lane),
    TEST_ARTIFACTS: first,
    TEST_RESULTS: results,
    KEEP: undefined,
    QUICK: undefined,
    PACKED: existsSync(tree) ? tree : undefined,
  }
  const reportPath = join(results, 'report.json')
  const reporters = ['--reporter=verbose', '--reporter=json', `--outputFile.json=${reportPath}`]
  const { project, batchWorkers } = sourceOf(first)
  const paths = files.map(file => inRepo(sourceOf(file).path))
  const args = ['run', '--project', project, `--maxWorkers=${batchWorkers || 1}`, ...reporters, ...paths]
  const began = performance.now()
  const vitest = spawn(inRepo('node_modules/.bin/vitest'), args, { cwd: inRepo('.'), env, timeout: options.timeoutMs })
  for (const input of [vitest.stdout, vitest.stderr])
    createInterface({ input }).on('line', line => console.log(`${files.length > 1 ? project : first} | ${line}`))
  const [exitCode] = (await once(vitest, 'exit')) as [number | null]
  if (exitCode === null || INTERRUPTED.includes(exitCode)) return undefined
  const report = readReport(reportPath) ?? { testResults: [] }
  return { report, exitCode, unhandled: readUnhandled(results), seconds: (performance.now() - began) / 1000 }
}
