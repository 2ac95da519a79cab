import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { type Cost, REFERENCE_SHA256 } from './thread-usage.ts'
import { measureBackups } from './threads-backups.ts'

export const RESULT = inRepo('build/bench-threads.json')

export type OnHosts = Record<'http1' | 'http2' | 'ova' | 'replica' | 'migration', Cost>

export function describeCost({ threads, total }: Cost, count = 3): string {
  const busiest = Object.entries(threads).slice(0, count)
  return `${busiest.map(([thread, seconds]) => `${thread} ${seconds.toFixed(2)}`).join(', ')}; ${total.toFixed(1)} in all`
}

/** In s/GiB, and as a multiple of SHA-256, for which the goal is that of the reference CPU. */
function costFigures(
  key: string,
  what: string,
  seconds: number,
  atMost: number,
  sha256: number,
  note: string,
): Figure[] {
  const ratio = atMost / REFERENCE_SHA256
  const relative = {
    key: `threads.${key}.ratio`,
    what: 'the same, against SHA-256',
    unit: '×',
    note: `which costs ${sha256.toFixed(2)} s/GiB`,
  }
  return [
    figure({ key: `threads.${key}`, what, goal: `≤ ${atMost} s/GiB`, unit: 's/GiB', note }, seconds, { atMost }),
    figure({ ...relative, goal: `≤ ${ratio.toFixed(2)} ×` }, seconds / sha256, { atMost: ratio }),
  ]
}

const busiestOf = (key: string, what: string, cost: Cost, atMost: number) =>
  costFigures(key, `${what}: busiest thread`, cost.busiest.seconds, atMost, cost.sha256, describeCost(cost))

function growthOf(key: string, what: string, threaded: Cost, alone: Cost): Figure {
  const note = `${threaded.total.toFixed(1)} against ${alone.total.toFixed(1)} s/GiB, of which ${alone.busiest.seconds.toFixed(1)} on one thread`
  const fields = { key: `threads.${key}.total`, what: `${what}: all CPU time, against no threads`, note }
  return figure({ ...fields, goal: '≤ 1.1 ×', unit: '×' }, threaded.total / alone.total, { atMost: 1.1 })
}

function memoryOf(threads: number, mib: number, atMost: number): Figure {
  const what = `peak memory of a backup with ${threads} threads`
  const note = 'a disk of 2 TiB, which has the largest chunks'
  return figure({ key: `threads.memory.${threads}`, what, goal: `≤ ${atMost} MiB`, unit: 'MiB', note }, mib, { atMost })
}

export async function backupFigures(): Promise<Figure[]> {
  const { backup, restore, alone, peakMiB } = await measureBackups()
  return [
    ...busiestOf('backup', 'full backup', backup, 1),
    growthOf('backup', 'full backup', backup, alone.backup),
    memoryOf(2, peakMiB.small, 256),
    memoryOf(8, peakMiB.large, 512),
    ...busiestOf('restore', 'restore', restore, 1),
    growthOf('restore', 'restore', restore, alone.restore),
  ]
}

export function labFigures({ http1, http2, ova, migration, replica }: OnHosts): Figure[] {
  const apiOf = (key: string, what: string, { threads, sha256 }: Cost) => {
    const [source = Number.NaN, target = Number.NaN] = [threads['source service main'], threads['target service main']]
    const note = `${source.toFixed(2)} on the source, ${target.toFixed(2)} on the target`
    return costFigures(`${key}.api`, `${what}: the API's thread`, Math.max(source, target), 0.1, sha256, note)
  }
  return [
    ...busiestOf('upload.http1', 'upload by HTTP/1.1', http1, 1.5),
    ...busiestOf('upload.http2', 'upload by HTTP/2', http2, 1.5),
    ...busiestOf('ova', 'OVA export', ova, 1.5),
    ...busiestOf('migration', 'cold migration', migration, 1.5),
    ...apiOf('migration', 'cold migration', migration),
    ...busiestOf('replica', 'first replica', replica, 1.5),
    ...apiOf('replica', 'first replica', replica),
  ]
}

/** What would limit each transfer on a large host. Needs root for its containers. */
export const benchThreads = async (): Promise<Figure[]> => [
  ...(await backupFigures()),
  ...labFigures(measureInLab('threads', RESULT)),
]
