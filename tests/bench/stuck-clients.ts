import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'

export const RESULT = inRepo('build/bench-stuck-clients.json')

/** What `stuck-clients.lab.ts` has measured: the anonymous memory of the service, in MiB. */
export type StuckClients = Record<'before' | 'during' | 'later', number>

/** A host in a container, and clients that do not read. Needs root. */
export async function benchStuckClients(): Promise<Figure[]> {
  const { before, during, later } = measureInLab<StuckClients>('stuck-clients', RESULT)
  const what = 'anonymous memory of the service, a minute after twice 60 clients that do not read'
  const note = `${before.toFixed(0)} MiB before them, and ${during.toFixed(0)} MiB with them`
  return [figure({ key: 'stuckClients', what, goal: '≤ 160 MiB', unit: 'MiB', note }, later, { atMost: 160 })]
}
