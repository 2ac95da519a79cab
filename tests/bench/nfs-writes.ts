import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { type Pair, ratioFigure } from './new-writes.ts'

export const RESULT = inRepo('build/bench-nfs-writes.json')

export type Requests = Record<string, { count: number; ms: number }>

/** What `nfs-writes.lab.ts` has measured. */
export interface NfsWrites {
  random: Pair[]
  sequential: Pair[]
  /** Around one more run of our random writes. */
  profile: { before: Requests; after: Requests; seconds: number }
}

function profileFigure({ before, after, seconds }: NfsWrites['profile']): Figure {
  const operations = Object.entries(after)
    .map(([name, { count, ms }]) => ({
      name,
      count: count - (before[name]?.count ?? 0),
      underWay: (ms - (before[name]?.ms ?? 0)) / seconds / 1000,
    }))
    .toSorted((a, b) => b.underWay - a.underWay)
  const note = operations
    .slice(0, 2)
    .map(({ name, count, underWay }) => `${underWay.toFixed(2)} of ${count} × ${name}`)
    .join(', ')
  const what = 'requests under way in those random writes'
  const underWay = operations.reduce((sum, each) => sum + each.underWay, 0)
  return figure({ key: 'nfs.requests', what, goal: 'none stated', unit: '', note: `mean: ${note}` }, underWay, null)
}

/** New writes to a volume of an NFS pool, beside a file with the options of Proxmox VE. Needs root. */
export async function benchNfsWrites(): Promise<Figure[]> {
  const { random, sequential, profile } = measureInLab<NfsWrites>('nfs-writes', RESULT, 'kernel')
  return [
    ratioFigure('nfs.random', "new random writes to a thin disk on NFS, over Proxmox's file options", random, 1),
    profileFigure(profile),
    ratioFigure('nfs.sequential', 'new sequential writes, over the same', sequential, 1),
  ]
}
