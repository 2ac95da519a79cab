/**
 * Runs the files that `make test` leaves out, and the long variants of all, as many at a time as there are processors for.
 * Records each run in tests/system/runs.txt.
 *
 * usage: due.ts --minutes N    the most urgent files that fit into N minutes
 *        due.ts --files A,B    these files, in this order; with --minutes, those of them that fit
 *        due.ts --all          every file
 *        due.ts --list         prints what is due, and runs nothing
 *
 * With --short, as in CI, emulated files and long variants are left out, and nothing is recorded.
 * CORES=n uses that many processors. TEST_LANE=n is its first lane, so that it can run beside another one.
 */
import { execFileSync } from 'node:child_process'
import { availableParallelism, totalmem } from 'node:os'
import { parseArgs } from 'node:util'
import { ensureImage } from '../image/build.ts'
import { inRepo } from './lib/paths.ts'
import { print, printVerdict } from './lib/print-verdict.ts'
import { type Ending, outcomeOf } from './lib/runner/outcomes.rules.ts'
import { due, filesInRotation, jobsOf, nameOf, sourceOf } from './lib/runner/rotation.ts'
import { runBatch } from './lib/runner/run-batch.ts'
import { appendRun, dateOf, RUN_LOG } from './lib/runner/run-log.ts'
import { dueLines, dueTable, type Entry, minutesOf } from './lib/runner/schedule.ts'
import { batched, type Job, nextToStart, packed, secondsOf } from './lib/runner/side-by-side.ts'
import { otherFiles } from './lib/suite/main-paths.ts'
import { hasMicromamba, micromambaNotice, needsMicromamba } from './lib/suite/needs.ts'

/** A host of 4 GiB, with its browser and storage servers. */
const BYTES_PER_CORE = 6 * 2 ** 30
const CORES = Number(process.env.CORES) || Math.min(availableParallelism(), Math.ceil(totalmem() / BYTES_PER_CORE))
const FIRST_LANE = Number(process.env.TEST_LANE) || 1
const BATCH_SECONDS = 300
/** A short run ends this much after its time at the latest, because CI has a limit. */
const OVERTIME_SECONDS = 600

function chosen(list: string, known: readonly string[]): Entry[] {
  const files = [
    ...new Set(
      list
        .split(/[\s,]+/)
        .filter(Boolean)
        .map(nameOf),
    ),
  ]
  const unknown = files.filter(file => !known.includes(file))
  if (unknown.length > 0) throw new Error(`unknown: ${unknown.join(', ')}; node tests/due.ts --list names the files`)
  return files.flatMap(file => due([file]))
}

/** Users without micromamba get the rest. In CI, the global setup refuses the run. */
function runnable(entries: readonly Entry[]): readonly Entry[] {
  if (process.env.CI === 'true' || hasMicromamba()) return entries
  const lacking = entries.filter(({ file }) => needsMicromamba(sourceOf(file).path))
  if (lacking.length > 0) console.log(micromambaNotice(lacking.map(({ file }) => file)))
  return entries.filter(entry => !lacking.includes(entry))
}

function currentCommit(): string {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: inRepo('.'), encoding: 'utf8' }).trim()
  const isChanged = git('status', '--porcelain', '--', '.', `:!${RUN_LOG}`) !== ''
  return `${git('rev-parse', '--short=8', 'HEAD')}${isChanged ? '+' : ''}`
}

/** Returns whether all passed. Only a short run cuts off a file that takes longer than expected. */
async function run(jobs: readonly Job[], minutes: number, isShort: boolean): Promise<boolean> {
  const shortest = minutesOf(Math.min(...jobs.map(({ seconds }) => seconds)))
  if (shortest > minutes) throw new Error(`no file fits into ${minutes} minutes; the shortest takes ${shortest}`)
  // The commit of the image, whatever happens to the work tree during the hours that follow.
  const commit = currentCommit()
  if (jobs.some(({ files }) => files.some(file => sourceOf(file).project !== 'integration'))) await ensureImage()
  const now = () => performance.now() / 1000
  const end = now() + minutes * 60
  const waiting = new Set(jobs)
  const lanes = new Map<number, { job: Job; endsAt: number; done: Promise<void> }>()
  const endings: (Ending & { name: string })[] = []
  const interrupted: string[] = []

  const runAndRecord = async ({ files, seconds }: Job, lane: number) => {
    console.log(`==> ${files.join(', ')}: about ${minutesOf(seconds)} min`)
    const timeoutMs = isShort && end < Infinity ? Math.ceil(end + OVERTIME_SECONDS - now()) * 1000 : undefined
    const ending = await runBatch(files, { lane, withLongVariants: !isShort, timeoutMs })
    if (ending === undefined) {
      interrupted.push(...files)
      return waiting.clear()
    }
    endings.push({ ...ending, name: `${files[0]}${files.length > 1 ? ' and others' : ''}` })
    for (const file of files) {
      const outcome = outcomeOf(sourceOf(file).path, ending)
      console.log(`==> ${file}: ${outcome.result}`)
      if (!isShort) appendRun({ file, commit, date: dateOf(new Date()), ...outcome })
    }
  }
  const start = (job: Job) => {
    let lane = FIRST_LANE
    while (lanes.has(lane)) lane++
    waiting.delete(job)
    const done = runAndRecord(job, lane).then(() => void lanes.delete(lane))
    lanes.set(lane, { job, endsAt: now() + job.seconds, done })
  }
  for (;;) {
    const running = [...lanes.values()].map(({ job, endsAt }) => ({ job, secondsLeft: endsAt - now() }))
    const job = nextToStart([...waiting], running, CORES, Math.ceil(end - now()))
    if (job !== undefined) start(job)
    else if (lanes.size > 0) await Promise.race([...lanes.values()].map(({ done }) => done))
    else break
  }
  if (!isShort) print(`The runs are in ${RUN_LOG}; commit it. Due next:`, dueLines(due()))
  print('interrupted, and not counted:', interrupted)
  const unhandled = endings.flatMap(ending => ending.unhandled)
  return printVerdict(endings, unhandled, true) && (interrupted.length === 0 || now() >= end + OVERTIME_SECONDS)
}

function list(entries: readonly Entry[]): void {
  const jobs = jobsOf(entries)
  const hours = (some: readonly Job[]) => (secondsOf(packed(some), CORES) / 3600).toFixed(1)
  console.log(`${dueTable(entries)}

make test-due MINUTES=n runs them from the top, make test-full runs all. By their last runs, that takes ${hours(jobs)} hours
on ${CORES} processors, ${hours(jobs.filter(({ isEmulated }) => isEmulated))} of them for emulated hosts.`)
}

async function main(): Promise<boolean> {
  const text = { type: 'string', default: '' } as const
  const flag = { type: 'boolean', default: false } as const
  const { minutes, files, ...wanted } = parseArgs({
    options: { minutes: text, files: text, all: flag, list: flag, short: flag },
  }).values
  const known = wanted.short ? otherFiles().map(nameOf) : filesInRotation()
  const entries = files === '' ? due(known) : chosen(files, known)
  if (wanted.list) {
    list(entries)
    return true
  }
  if (minutes === '' && files === '' && !wanted.all && !wanted.short)
    throw new Error('say how long or what to run: MINUTES=60, or FILES=bios,update')
  const limit = minutes === '' ? Infinity : Number(minutes)
  if (!(limit > 0)) throw new Error(`MINUTES must be a positive number, not "${minutes}"`)
  const jobs = batched(jobsOf(files === '' ? runnable(entries) : entries), Math.min(BATCH_SECONDS, limit * 60))
  return await run(minutes === '' && files === '' ? packed(jobs) : jobs, limit, wanted.short)
}

try {
  if (!(await main())) process.exitCode = 1
} catch (error) {
  console.error(`limiquantix: ${error instanceof Error ? error.message : String(error)}`)
  process.exitCode = 1
}
