/** Which files of the rotation run at the same time. Pure. */

/** One start of Vitest. */
export interface Job {
  files: readonly string[]
  /** How long it is expected to take. */
  seconds: number
  /** Jobs with the same value can be joined. */
  batch: string | undefined
  /** Emulated hosts miss their deadlines beside containers and services, so the two kinds take turns. */
  isEmulated: boolean
  /** How many processors it keeps busy. */
  cores: number
}

export interface Running {
  job: Job
  /** By its expected duration; negative when it is overdue. */
  secondsLeft: number
}

/** Joins short jobs, because starting Vitest and importing the service takes as long as many a file. */
export function batched(jobs: readonly Job[], maxSeconds: number): Job[] {
  const joined: Job[] = []
  for (const job of jobs) {
    const open = job.batch && joined.findLast(({ batch }) => batch === job.batch)
    if (open && open.seconds + job.seconds <= maxSeconds)
      Object.assign(open, { files: [...open.files, ...job.files], seconds: open.seconds + job.seconds })
    else joined.push({ ...job })
  }
  return joined
}

const fitsBeside = (job: Job, running: readonly Running[], cores: number) =>
  running.length === 0 ||
  (running.every(other => other.job.isEmulated === job.isEmulated) &&
    running.reduce((sum, other) => sum + other.job.cores, job.cores) <= cores)

/**
 * The first waiting job that ends within `secondsLeft`. While that one waits for processors, a later one can use those
 * that are idle, if it ends before the running jobs do.
 */
export function nextToStart(
  waiting: readonly Job[],
  running: readonly Running[],
  cores: number,
  secondsLeft: number,
): Job | undefined {
  const [first, ...later] = waiting.filter(({ seconds }) => seconds <= secondsLeft)
  if (first === undefined || fitsBeside(first, running, cores)) return first
  const gap = Math.max(...running.map(other => other.secondsLeft))
  return later.find(job => job.seconds <= gap && fitsBeside(job, running, cores))
}

/** The order that leaves the processors of a whole round least idle: jobs of one shape together, the longest first. */
export const packed = (jobs: readonly Job[]): Job[] =>
  jobs.toSorted((a, b) => Number(b.isEmulated) - Number(a.isEmulated) || b.cores - a.cores || b.seconds - a.seconds)

/** How long the jobs take in this order, if each takes as long as expected. */
export function secondsOf(jobs: readonly Job[], cores: number): number {
  let [waiting, running, total] = [jobs, [] as Running[], 0]
  while (waiting.length + running.length > 0) {
    const job = nextToStart(waiting, running, cores, Infinity)
    if (job !== undefined) {
      waiting = waiting.filter(other => other !== job)
      running.push({ job, secondsLeft: job.seconds })
      continue
    }
    const step = Math.min(...running.map(({ secondsLeft }) => secondsLeft))
    total += step
    running = running.flatMap(each =>
      each.secondsLeft > step ? { ...each, secondsLeft: each.secondsLeft - step } : [],
    )
  }
  return total
}
