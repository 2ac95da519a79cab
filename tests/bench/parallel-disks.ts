import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { sized } from './scale.ts'

export const RESULT = inRepo('build/bench-parallel-disks.json')
export const DISKS = 4
export const DISK_MIB = sized(32, 1)
export const STREAM_MIB_PER_SECOND = 1

export function parallelFigures(seconds: number): Figure[] {
  const inTurn = (DISKS * DISK_MIB) / STREAM_MIB_PER_SECOND
  const what = 'copy of four disks, against one after the other'
  const note = `${seconds.toFixed(1)} s for the whole task; at ${STREAM_MIB_PER_SECOND} MiB/s for each stream, one after the other takes at least ${inTurn} s`
  return [figure({ key: 'parallelDisks', what, goal: '≤ 0.4 ×', unit: '×', note }, seconds / inTurn, { atMost: 0.4 })]
}

/** A host in a container, and the vSphere simulator. Needs root. */
export const benchParallelDisks = async (): Promise<Figure[]> => parallelFigures(measureInLab('parallel-disks', RESULT))
