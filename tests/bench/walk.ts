import { setTimeout as delay } from 'node:timers/promises'
import { CallError } from '../lib/api.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { until } from '../lib/wait.ts'
import { cpuMicroseconds } from './cpu-time.ts'
import { type Estate, startEstate } from './estate.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'
import { type Cost, costOf } from './stalls.ts'
import { benchClients } from './walk-clients.ts'
import { changesOf, FLOOD, readsOf, type Step } from './walk-requests.ts'

const [SMALL, LARGE] = sized([1_000, 10_000], [10, 20])
const RUNS = sized(3, 1)
/** Until the work that follows a start has ended, and the load of the last minute is in memory. */
const SETTLE_MS = sized(70_000, 0)
const IDLE_MS = sized(60_000, 100)
/** For the figure with a goal. Some background work is this rare, and V8 is still compiling the rest in the first minutes. */
const IDLE_CPU_MS = sized(300_000, 100)
/** An operation that takes this long is not repeated. */
const ONCE_MS = 3_000
/** Less CPU time is too little for a ratio. */
const NOISE_MS = 5
const QUIET_MS = 50
const STALL = { goal: '≤ 100 ms', unit: 'ms' }

interface Walked {
  /** By operation: the least of its runs, because background work and garbage collection only add. */
  costs: Map<string, Cost>
  /** The longest stall of any run. */
  worst: { name: string; stallMs: number }
  skipped: string[]
  idle: { percent: number; stallMs: number }
}

async function idlePercent({ service }: Estate, windowMs: number): Promise<number> {
  await delay(SETTLE_MS)
  const [began, before] = [performance.now(), cpuMicroseconds(service.pid)]
  await delay(windowMs)
  return (cpuMicroseconds(service.pid) - before) / (performance.now() - began) / 10
}

async function idleOf(estate: Estate): Promise<Walked['idle']> {
  const percent = await idlePercent(estate, IDLE_MS)
  // Watching the event loop costs CPU time, so it has a window of its own.
  return { percent, stallMs: (await costOf(estate.service, () => delay(IDLE_MS))).stallMs }
}

/** A round of background work can outlast all runs of a short operation, and would count as its growth. */
async function untilQuiet({ service }: Estate): Promise<void> {
  const isQuiet = async () => (await costOf(service, () => delay(QUIET_MS))).cpuMs < QUIET_MS / 5
  await until('the service is quiet', isQuiet, { deadlineMs: 300_000, everyMs: 0 })
}

async function walk(estate: Estate): Promise<Walked> {
  const { steps, skipped } = await readsOf(estate.api)
  const walked: Walked = { costs: new Map(), worst: { name: '', stallMs: 0 }, skipped, idle: await idleOf(estate) }
  const measure = async (name: string, step: Step, isRead: boolean) => {
    const least = { stallMs: Number.POSITIVE_INFINITY, cpuMs: Number.POSITIVE_INFINITY }
    for (let run = 0; run < RUNS; run++) {
      // The first run meets whatever is under way, as a user's request does.
      if (run > 0) await untilQuiet(estate)
      const { stallMs, cpuMs } = await costOf(estate.service, () => step(run))
      if (stallMs > walked.worst.stallMs) walked.worst = { name, stallMs }
      Object.assign(least, { stallMs: Math.min(least.stallMs, stallMs), cpuMs: Math.min(least.cpuMs, cpuMs) })
      if (isRead && (cpuMs < NOISE_MS || cpuMs > ONCE_MS)) break
    }
    walked.costs.set(name, least)
    if (least.stallMs > 100) process.stderr.write(`    ${name}: a stall of ${Math.round(least.stallMs)} ms\n`)
  }
  for (const [name, step] of steps)
    await measure(name, step, true).catch(error => {
      if (!(error instanceof CallError) || error.response.status === 500) throw error
      skipped.push(name)
    })
  for (const [name, step] of changesOf(estate.api)) await measure(name, step, false)
  return walked
}

async function withEstate<T>(vms: number, use: (estate: Estate) => Promise<T>): Promise<T> {
  const estate = await startEstate(vms)
  return await use(estate).finally(() => estate.service.stop())
}

/** The highest value, and a note with the operations that have the highest. */
function highest(values: [string, number][], unit: string) {
  const top = values.toSorted((a, b) => b[1] - a[1]).slice(0, 4)
  const note = top.map(([name, value]) => `\`${name}\` ${Math.round(value)} ${unit}`).join(', ')
  return { value: top[0]?.[1] ?? Number.NaN, note }
}

function stallFigures(vms: number, { costs, worst, idle }: Walked): Figure[] {
  const stalls = highest(
    [...costs].map(([name, { stallMs }]) => [name, stallMs]),
    'ms',
  )
  const row = (key: string, what: string, value: number, note: string) =>
    figure({ ...STALL, key: `walk.${key}.${vms}`, what: `${vms} VMs: ${what}`, note }, value, { atMost: 100 })
  return [
    row('stall', `longest stall of ${costs.size} operations`, stalls.value, stalls.note),
    row('worst', 'the same with first runs and background work', worst.stallMs, `during \`${worst.name}\``),
    row(
      'idle',
      'longest stall without requests',
      idle.stallMs,
      `the service uses ${idle.percent.toFixed(1)} % of a core`,
    ),
  ]
}

function figuresOf(small: Walked, large: Walked): Figure[] {
  const cpuOf = ({ costs }: Walked, name: string) => costs.get(name)?.cpuMs ?? Number.NaN
  const names = [...large.costs.keys()].filter(name => small.costs.has(name))
  const growth = highest(
    names.map(name => [name, cpuOf(large, name) / Math.max(NOISE_MS, cpuOf(small, name))]),
    '×',
  )
  const preview = 'GET /hosts/{id}/maintenance'
  const previewNote = `scaled from a host with ${Math.round(LARGE / 3)} VMs, two thirds of which run`
  return [
    ...stallFigures(SMALL, small),
    ...stallFigures(LARGE, large),
    figure(
      {
        key: 'walk.growth',
        what: 'steepest growth of CPU time, for ten times the input',
        goal: '≤ 15 ×',
        unit: '×',
        note: growth.note,
      },
      growth.value,
      { atMost: 15 },
    ),
    figure(
      {
        key: 'walk.preview',
        what: 'maintenance preview, CPU time for 1,000 VMs',
        goal: '≤ 300 ms',
        unit: 'ms',
        note: previewNote,
      },
      (cpuOf(large, preview) * 1_000) / (LARGE / 3),
      { atMost: 300 },
    ),
    figure(
      {
        key: 'walk.backups',
        what: `a page of 50 among ${LARGE} backups`,
        goal: '≤ 30 ms',
        unit: 'ms',
        note: 'CPU time',
      },
      cpuOf(large, 'GET /backups?limit=50'),
      { atMost: 30 },
    ),
    figure(
      { key: 'walk.flood', what: 'refusal of 70,000 unknown keys', goal: '≤ 50 ms', unit: 'ms', note: 'its stall' },
      small.costs.get(FLOOD)?.stallMs ?? Number.NaN,
      { atMost: 50 },
    ),
  ]
}

function tableOf(small: Walked, large: Walked): string {
  const cells = (cost?: Cost) => [cost?.stallMs, cost?.cpuMs].map(ms => ms?.toFixed(0) ?? '')
  const rows = [...large.costs]
    .sort((a, b) => b[1].stallMs - a[1].stallMs)
    .map(([name, cost]) => [name, ...cells(small.costs.get(name)), ...cells(cost)])
  const titles = ['operation', ...[SMALL, LARGE].flatMap(vms => [`stall at ${vms}`, `CPU at ${vms}`])]
  return [titles, ...rows, ...large.skipped.map(name => [`${name} (skipped)`])]
    .map(row => `${row.join('\t')}\n`)
    .join('')
}

/** Every operation that reads, and the usual changes, in two estates of which one has ten times as much of everything. */
export async function benchWalk(): Promise<Figure[]> {
  const small = await withEstate(SMALL, walk)
  return await withEstate(LARGE, async estate => {
    const large = await walk(estate)
    saveArtifact('bench-walk.tsv', tableOf(small, large))
    return [...figuresOf(small, large), ...(await benchClients(estate))]
  })
}

/** The smaller estate of the walk, without requests. */
export async function benchIdleEstate(): Promise<Figure[]> {
  const percent = await withEstate(SMALL, estate => idlePercent(estate, IDLE_CPU_MS))
  const what = `CPU of the idle service with ${SMALL} VMs`
  const note = 'all threads, with the simulated hypervisor'
  return [figure({ key: 'walk.idle', what, goal: '≤ 2.5 % of a core', unit: '%', note }, percent, { atMost: 2.5 })]
}
