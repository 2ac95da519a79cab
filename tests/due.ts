/**
 * Runs emulated tests and the long variants of other tests, one file at a time, and records each run in
 * tests/system/runs.txt.
 *
 * usage: due.ts --minutes N    the most urgent files that fit into N minutes
 *        due.ts --files A,B    these files, in this order; with --minutes, those of them that fit
 *        due.ts --all          every file
 *        due.ts --list         prints what is due, and runs nothing
 */
import { execFileSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { ensureImage } from '../image/build.ts'
import { inRepo } from './lib/paths.ts'
import { due, entriesOf, filesInRotation, nameOf } from './lib/runner/rotation.ts'
import { runFile } from './lib/runner/run-file.ts'
import { appendRun, dateOf, lineOf, RUN_LOG, type Run } from './lib/runner/run-log.ts'
import { asManyAsFit, dueTable, type Entry, minutesOf } from './lib/runner/schedule.ts'

function chosen(list: string): Entry[] {
  const files = [
    ...new Set(
      list
        .split(/[\s,]+/)
        .filter(Boolean)
        .map(nameOf),
    ),
  ]
  const known = filesInRotation()
  const unknown = files.filter(file => !known.includes(file))
  if (unknown.length > 0) throw new Error(`unknown: ${unknown.join(', ')}; choose from ${known.join(', ')}`)
  return files.flatMap(file => entriesOf([file]))
}

function currentCommit(): string {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: inRepo('.'), encoding: 'utf8' }).trim()
  const isChanged = git('status', '--porcelain', '--', '.', `:!${RUN_LOG}`) !== ''
  return `${git('rev-parse', '--short=8', 'HEAD')}${isChanged ? '+' : ''}`
}

/** Returns whether all passed. A file that takes longer than expected is not cut short. */
async function run(entries: readonly Entry[], minutes: number): Promise<boolean> {
  const shortest = minutesOf(Math.min(...entries.map(({ seconds }) => seconds)))
  if (shortest > minutes) throw new Error(`no file fits into ${minutes} minutes; the shortest takes ${shortest}`)
  // The commit of the image, whatever happens to the work tree during the hours that follow.
  const commit = currentCommit()
  await ensureImage()
  const runs: Run[] = []
  const secondsLeft = () => minutes * 60 - runs.reduce((sum, { seconds }) => sum + seconds, 0)
  for (const { file, seconds } of asManyAsFit(entries, secondsLeft)) {
    console.log(`\n==> ${file}, about ${minutesOf(seconds)} min`)
    const outcome = await runFile(file)
    if (outcome === undefined) throw new Error(`${file} was interrupted, and is not recorded`)
    const record = { file, commit, date: dateOf(new Date()), ...outcome }
    appendRun(record)
    runs.push(record)
    console.log(`==> ${file}: ${record.result}`)
  }
  console.log(`\n${dueTable(due())}\n\nAdded to ${RUN_LOG}; commit it:\n${runs.map(lineOf).join('\n')}`)
  return runs.every(({ result }) => result === 'passed')
}

async function main(): Promise<boolean> {
  const [text, flag] = [{ type: 'string', default: '' }, { type: 'boolean' }] as const
  const { minutes, files, all, list } = parseArgs({
    options: { minutes: text, files: text, all: flag, list: flag },
  }).values
  if (list) {
    console.log(`${dueTable(due())}\n\nmake test-due MINUTES=n runs them from the top, make test-full runs all.`)
    return true
  }
  if (all) return await run(due(), Infinity)
  if (minutes === '' && files === '') throw new Error('say how long or what to run: MINUTES=60, or FILES=bios,update')
  const limit = minutes === '' ? Infinity : Number(minutes)
  if (!(limit > 0)) throw new Error(`MINUTES must be a positive number, not "${minutes}"`)
  return await run(files === '' ? due() : chosen(files), limit)
}

try {
  if (!(await main())) process.exitCode = 1
} catch (error) {
  console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
  process.exitCode = 1
}
