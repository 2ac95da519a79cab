import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

export const DISK_BYTES = 8 * 2 ** 30
/** Those with which Proxmox VE creates a file. */
export const PROXMOX_OPTIONS = 'preallocation=metadata'
const RUNS = sized(5, 1)

/** The step of the random writes never meets a cluster twice. */
const LOADS = {
  random: { count: sized(2_000, 32), args: ['-d', '32', '-s', '4k', '-S', '428969984'] },
  sequential: { count: sized(2_000, 32), args: ['-d', '16', '-s', '128k'] },
  appends: { count: sized(256, 8), args: ['-d', '1', '-s', '4k', '--flush-interval', '1'] },
}
export type Load = keyof typeof LOADS

/** `depth` is the mean number of writes in the device. */
export type Run = { seconds: number; perSecond: number; depth: number }
export type Pair = Record<'ours' | 'theirs', Run>

/** A way to run `qemu-img` on files whose device sums up the time that writes spend in it. */
export interface Rig {
  qemuImg(...args: string[]): Promise<string>
  writingMs(): number
}

export async function runLoad({ qemuImg, writingMs }: Rig, path: string, load: Load, aio = 'native'): Promise<Run> {
  const [{ count, args }, before] = [LOADS[load], writingMs()]
  const how = ['-w', '-t', 'none', '-i', aio, '--pattern', '7']
  const output = await qemuImg('bench', '-f', 'qcow2', ...how, '-c', String(count), ...args, path)
  const seconds = Number(/in ([\d.]+) seconds/.exec(output)?.[1])
  return { seconds, perSecond: count / seconds, depth: (writingMs() - before) / 1000 / seconds }
}

/** Both sides take turns, so that a change of the computer's load affects both. */
export async function inPairs(ours: () => Promise<Run>, theirs: () => Promise<Run>): Promise<Pair[]> {
  const pairs: Pair[] = []
  while (pairs.length < RUNS) pairs.push({ ours: await ours(), theirs: await theirs() })
  return pairs
}

export function ratioFigure(key: string, what: string, pairs: readonly Pair[], atLeast: number): Figure {
  const median = (of: (pair: Pair) => number) =>
    quantile(
      pairs.map(of).sort((a, b) => a - b),
      0.5,
    )
  const side = (name: keyof Pair) =>
    `${median(pair => pair[name].perSecond).toFixed(0)}/s with ${median(pair => pair[name].depth).toFixed(1)} in the device`
  const note = `${side('ours')}, against ${side('theirs')}; median of ${pairs.length} pairs`
  const ratio = median(({ ours, theirs }) => ours.perSecond / theirs.perSecond)
  return figure({ key, what, goal: `≥ ${atLeast} ×`, unit: '×', note }, ratio, { atLeast })
}
