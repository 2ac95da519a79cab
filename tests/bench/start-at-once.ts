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

export const startFigures = (starts: readonly InstantStart[]): Figure[] =>
  starts.map(({ dataGiB, running, prompt }) => {
    const what = `start at once: from the request until a VM with ${dataGiB} GiB runs`
    const note = `Linux is at its prompt after ${prompt.toFixed(1)} s`
    return figure({ key: `cutover.${dataGiB}`, what, goal: '≤ 10 s', unit: 's', note }, running, { atMost: 10 })
  })

/** A host in a container, and the vSphere simulator. Needs root. */
export const benchStartAtOnce = async (): Promise<Figure[]> => startFigures(measureInLab('start-at-once', RESULT))
