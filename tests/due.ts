/**
 * Runs emulated tests and the long variants of other tests, as many at a time as there are processors for, and records
 * each run in tests/system/runs.txt.
 *
 * usage: due.ts --minutes N    the most urgent files that fit into N minutes
 *        due.ts --files A,B    these files, in this order; with --minutes, those of them that fit
 *        due.ts --all          every file
 *        due.ts --list         prints what is due, and runs nothing
 *
 * CORES=n uses that many processors. TEST_LANE=n is its first lane, so that it can run beside another one.
 */
import { execFileSync } from 'node:child_process'
import { availableParallelism, totalmem } from 'node:os'
import { parseArgs } from 'node:util'
import { ensureImage } from '../image/build.ts'
import { inRepo } from './lib/paths.ts'
import { due, entriesOf, filesInRotation, nameOf } from './lib/runner/rotation.ts'
import { runFile } from './lib/runner/run-file.ts'
import { appendRun, dateOf, lineOf, RUN_LOG, type Run } from './lib/runner/run-log.ts'
import { dueTable, minutesOf } from './lib/runner/schedule.ts'
import { type Job, nextToStart, packed, secondsOf } from './lib/runner/side-by-side.ts'

/** A host of 4 GiB, with its browser and storage servers. */
const BYTES_PER_CORE = 6 * 2 ** 30
const CORES = Number(process.env.CORES) || Math.min(availableParallelism(), Math.ceil(totalmem() / BYTES_PER_CORE))
const FIRST_LANE = Number(process.env.TEST_LANE) || 1

function chosen(list: string): Job[] {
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

/** Returns undefined when it was interrupted. */
async function runAndRecord({ file, seconds }: Job, lane: number, commit: string): Promise<Run | undefined> {
  console.log(`==> ${file}, about ${minutesOf(seconds)} min`)
  const outcome = await runFile(file, lane)
  console.log(`==> ${file}: ${outcome?.result ?? 'interrupted, and not recorded'}`)
  if (outcome === undefined) return undefined
  const record = { file, commit, date: dateOf(new Date()), ...outcome }
  appendRun(record)
  return record
}

/** Returns whether all passed. A file that takes longer than expected is not cut short. */
async function run(jobs: readonly Job[], minutes: number): Promise<boolean> {
  const shortest = minutesOf(Math.min(...jobs.map(({ seconds }) => seconds)))
  if (shortest > minutes) throw new Error(`no file fits into ${minutes} minutes; the shortest takes ${shortest}`)
  // The commit of the image, whatever happens to the work tree during the hours that follow.
  const commit = currentCommit()
  await ensureImage()
  const now = () => performance.now() / 1000
  const end = now() + minutes * 60
  const waiting = new Set(jobs)
  const lanes = new Map<number, { job: Job; endsAt: number; done: Promise<void> }>()
  const runs: (Run | undefined)[] = []
  const start = (job: Job) => {
    let lane = FIRST_LANE
    while (lanes.has(lane)) lane++
    waiting.delete(job)
    const done = runAndRecord(job, lane, commit).then(record => {
      lanes.delete(lane)
      runs.push(record)
      if (record === undefined) waiting.clear()
    })
    lanes.set(lane, { job, endsAt: now() + job.seconds, done })
  }
  for (;;) {
    const running = [...lanes.values()].map(({ job, endsAt }) => ({ job, secondsLeft: endsAt - now() }))
    const job = nextToStart([...waiting], running, CORES, Math.ceil(end - now()))
    if (job !== undefined) start(job)
    else if (lanes.size > 0) await Promise.race([...lanes.values()].map(({ done }) => done))
    else break
  }
  const lines = runs.filter(record => record !== undefined).map(lineOf)
  console.log(`\n${dueTable(due())}\n\nAdded to ${RUN_LOG}; commit it:\n${lines.join('\n')}`)
  return runs.every(record => record?.result === 'passed')
}

function list(): void {
  const jobs = due()
  const hours = (some: readonly Job[]) => (secondsOf(packed(some), CORES) / 3600).toFixed(1)
  console.log(`${dueTable(jobs)}

make test-due MINUTES=n runs them from the top, make test-full runs all. By their last runs, that takes ${hours(jobs)} hours
on ${CORES} processors, ${hours(jobs.filter(({ isEmulated }) => isEmulated))} of them for emulated hosts.`)
}

async function main(): Promise<boolean> {
  const [text, flag] = [{ type: 'string', default: '' }, { type: 'boolean' }] as const
  const { minutes, files, ...wanted } = parseArgs({
    options: { minutes: text, files: text, all: flag, list: flag },
  }).values
  if (wanted.list) {
    list()
    return true
  }
  if (wanted.all) return await run(packed(due()), Infinity)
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
