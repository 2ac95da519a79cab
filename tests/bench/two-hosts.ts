import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'

export const RESULT = inRepo('build/bench-two-hosts.json')

/** What `two-hosts.lab.ts` has measured. */
export interface TwoHosts {
  /** Milliseconds of each write. */
  writes: Record<'ceph' | 'local', number[]>
  /** The longest wait for a write, in seconds. */
  stalls: Record<'power' | 'split' | 'witness', number>
}

export function twoHostsFigures({ writes, stalls }: TwoHosts): Figure[] {
  const latency = (key: keyof typeof writes, what: string) => {
    const sorted = writes[key].toSorted((a, b) => a - b)
    const at = (share: number) => sorted[Math.floor(sorted.length * share)] ?? null
    const note = `median of ${sorted.length}; 99 % within ${at(0.99)?.toFixed(2)} ms`
    return figure({ key: `twoHosts.${key}`, what, goal: '', unit: 'ms', note }, at(0.5), null)
  }
  const stall = (key: keyof typeof stalls, what: string, atMost: number) =>
    figure({ key: `twoHosts.${key}`, what, goal: `≤ ${atMost} s`, unit: 's' }, stalls[key], { atMost })
  return [
    latency('ceph', 'a durable 4 KiB write, with four copies on two hosts'),
    latency('local', 'the same in the local pool'),
    stall('power', 'longest stall when the other host loses power', 30),
    stall('split', 'the same when the hosts lose each other', 30),
    stall('witness', 'the same when the witness loses power', 1),
  ]
}

/** A Ceph pool on two hosts and a witness in containers. Needs root. */
export const benchTwoHosts = async (): Promise<Figure[]> => twoHostsFigures(measureInLab('two-hosts', RESULT))
