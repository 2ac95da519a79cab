import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'

export const RESULT = inRepo('build/bench-start-at-once.json')

/** Seconds from the request for the cutover. */
export interface InstantStart {
  dataGiB: number
  running: number
  prompt: number
}

/** A host in a container, and the vSphere simulator. Needs root. */
export const benchStartAtOnce = async (): Promise<Figure[]> =>
  measureInLab<InstantStart[]>('start-at-once', RESULT).map(({ dataGiB, running, prompt }) => {
    const what = `from the request for a cutover until a VM with ${dataGiB} GiB runs`
    const note = `Linux is at its prompt after ${prompt.toFixed(1)} s`
    return figure({ key: `cutover.${dataGiB}`, what, goal: '≤ 10 s', unit: 's', note }, running, { atMost: 10 })
  })
