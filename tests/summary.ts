/**
 * Ends `make check` and `make test`: what each stage and each slow file took, the first lines of every error, what was
 * skipped, and the verdict, which is also the exit code. With `--due`, also the tests that are due.
 *
 * usage: tests/summary.ts [--due] DIRECTORY
 */
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'
import { print, printVerdict } from './lib/print-verdict.ts'
import { countsOf, type Report, readReport } from './lib/report.ts'
import { due } from './lib/runner/rotation.ts'
import { dueLines } from './lib/runner/schedule.ts'
import { readUnhandled } from './lib/unhandled-errors.ts'

const SLOW_STAGES = ['containers', 'product']
/**
 * Names of the files that scripts/test.sh and tests/lib/machine-times.ts write: one line each, with the numbers after
 * the name.
 */
const [STAGES, MACHINES] = ['stages.txt', 'machines.txt']

/** A Markdown table: one line per file, the slowest first. */
function table({ testResults }: Report): string {
  const rows = [...testResults]
    .sort((a, b) => b.endTime - b.startTime - (a.endTime - a.startTime))
    .map(result => {
      const { name, startTime, endTime } = result
      const { passed, failed, skipped } = countsOf({ testResults: [result] })
      const seconds = Math.round((endTime - startTime) / 1000)
      return `| ${basename(name)} | ${passed} | ${failed} | ${skipped} | ${seconds} |`
    })
  return ['| file | passed | failed | skipped | seconds |', '|---|---|---|---|---|', ...rows].join('\n')
}

const { values, positionals } = parseArgs({ options: { due: { type: 'boolean' } }, allowPositionals: true })
const [directory] = positionals
if (directory === undefined) throw new Error('usage: tests/summary.ts [--due] DIRECTORY')

/** A name and numbers from each line of a file; empty when it was not written. */
function linesOf(file: string): [string, ...number[]][] {
  const path = join(directory ?? '', file)
  if (!existsSync(path)) return []
  return readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map(line => {
      const [name = '', ...numbers] = line.split(' ')
      return [name, ...numbers.map(Number)]
    })
}

const minutes = (seconds: number) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`

/** Duration of the stages: elapsed time, time of all processors, and how busy these were. */
function stageTable(stages: readonly [string, ...number[]][]): string {
  const sum = (index: 1 | 2) => stages.reduce((total, stage) => total + (stage[index] ?? 0), 0)
  const rows = [...stages, ['all', sum(1), sum(2)] as const].map(([name, wall = 0, cpu = 0]) => {
    const busy = wall === 0 ? 0 : Math.round((100 * cpu) / (wall * availableParallelism()))
    return `| ${name} | ${minutes(wall)} | ${minutes(cpu)} | ${busy} % |`
  })
  return ['| stage | time | processor time | processors busy |', '|---|---|---|---|', ...rows].join('\n')
}

const machines = linesOf(MACHINES)
if (machines.length > 0) {
  const rows = machines.map(([name, cpu = 0]) => `| ${name} | ${minutes(cpu)} |`)
  console.log(['', '| emulated machine | processor time |', '|---|---|', ...rows].join('\n'))
}
const times = linesOf(STAGES)
const stages = times.map(([name, , , exitCode = 1]) => ({
  name,
  exitCode,
  report: readReport(join(directory, `${name}.json`)),
}))
for (const { name, report } of stages) if (report && SLOW_STAGES.includes(name)) console.log(`\n${table(report)}`)
console.log(`\n${stageTable(times)}`)

if (values.due) print('tests that are due (make test-due MINUTES=n):', dueLines(due()))
if (!printVerdict(stages, readUnhandled(directory), process.env.CI === 'true')) process.exitCode = 1
