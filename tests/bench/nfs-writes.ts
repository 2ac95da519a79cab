import { inRepo } from '../lib/paths.ts'
import type { Figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { type Pair, ratioFigure } from './new-writes.ts'

export const RESULT = inRepo('build/bench-nfs-writes.json')

/** What `nfs-writes.lab.ts` has measured. */
export type NfsWrites = Record<'random' | 'sequential', Pair[]>

/** New writes to a volume of an NFS pool, beside a file with the options of Proxmox VE. Needs root. */
export async function benchNfsWrites(): Promise<Figure[]> {
  const { random, sequential } = measureInLab<NfsWrites>('nfs-writes', RESULT, 'kernel')
  return [
    ratioFigure('nfs.random', "new random writes to a thin disk on NFS, over Proxmox's file options", random, 1),
    ratioFigure('nfs.sequential', 'new sequential writes, over the same', sequential, 1),
  ]
}
