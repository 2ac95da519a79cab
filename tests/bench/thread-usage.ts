import { createHash, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { threadMicroseconds } from './cpu-time.ts'
import { memoryMiBOf, ofProcess } from './host-processes.ts'

/** CPU time for each thread shows on two CPUs what limits a transfer on many: the busiest thread. */

/** Sampling many processes is slower, so that it takes at most a tenth of a CPU. */
const SAMPLE_MS = 25
/** What SHA-256 costs, in s/GiB, on the CPU for which the goals are stated. */
export const REFERENCE_SHA256 = 0.7

/** Returns the ids of the processes to measure now, by a label of the caller's choice. */
export type Processes = () => Record<string, readonly number[]>

export interface Usage {
  /** CPU seconds by thread. The first thread of a process is `label main`, and the others are `label name #rank`. */
  seconds: Map<string, number>
  /** The most resident memory that one process has had since it started, by label. */
  peakMiB: Record<string, number>
}

/** In s/GiB. */
export interface Cost {
  busiest: { thread: string; seconds: number }
  total: number
  /** Measured right afterwards, because a shared computer changes its speed. */
  sha256: number
  threads: Record<string, number>
  /** Of the larger transfer. */
  peakMiB: Record<string, number>
}

/** A process and all below it. */
export function treeOf(pid: number): number[] {
  const childrenOf = (thread: string) =>
    readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? []
  const children = ofProcess(() => readdirSync(`/proc/${pid}/task`).flatMap(childrenOf)) ?? []
  return [pid, ...children.map(Number).flatMap(treeOf)]
}

/** Samples the threads while `work` runs, since the kernel forgets one that has ended. `work` must not block this process. */
export async function usageDuring(processes: Processes, work: () => Promise<unknown>): Promise<Usage> {
  const threads = new Map<number, { role: string; before: number; now: number }>()
  const peakMiB: Usage['peakMiB'] = {}
  const sample = (isFirst: boolean) => {
    for (const [label, pids] of Object.entries(processes())) {
      for (const pid of pids) {
        peakMiB[label] = Math.max(peakMiB[label] ?? 0, memoryMiBOf([pid], 'VmHWM'))
        for (const id of ofProcess(() => readdirSync(`/proc/${pid}/task`).map(Number)) ?? []) {
          ofProcess(() => {
            const [now, known] = [threadMicroseconds(pid, id), threads.get(id)]
            if (known?.now === now) return
            const name = id === pid ? 'main' : readFileSync(`/proc/${pid}/task/${id}/comm`, 'utf8').trim()
            threads.set(id, { role: `${label} ${name}`, before: known?.before ?? (isFirst ? now : 0), now })
          })
        }
      }
    }
  }
  const before = process.threadCpuUsage()
  sample(true)
  const { user, system } = process.threadCpuUsage(before)
  const sampling = setInterval(sample, Math.max(SAMPLE_MS, (user + system) / 100), false)
  await work().finally(() => clearInterval(sampling))
  sample(false)

  const seconds = new Map<string, number>()
  for (const [role, alike] of Map.groupBy(threads.values(), ({ role }) => role)) {
    const ranked = alike.map(({ before, now }) => (now - before) / 1e6).sort((a, b) => b - a)
    for (const [rank, each] of ranked.entries())
      seconds.set(rank === 0 && role.endsWith(' main') ? role : `${role} #${rank + 1}`, each)
  }
  return { seconds, peakMiB }
}

/** What one more GiB costs. The difference between two sizes leaves out starting, compiling and other fixed costs. */
export function costBetween(small: Usage, large: Usage, moreMiB: number): Cost {
  const names = new Set([...small.seconds.keys(), ...large.seconds.keys()])
  const more = (name: string) => (large.seconds.get(name) ?? 0) - (small.seconds.get(name) ?? 0)
  const costs = [...names].map(name => [name, (more(name) * 1024) / moreMiB] as const).sort(([, a], [, b]) => b - a)
  const [thread = '', seconds = Number.NaN] = costs[0] ?? []
  const total = costs.reduce((sum, [, each]) => sum + each, 0)
  return {
    busiest: { thread, seconds },
    total,
    sha256: sha256Cost(),
    threads: Object.fromEntries(costs),
    peakMiB: large.peakMiB,
  }
}

/** `measure` prepares a transfer of that many MiB, and returns `usageDuring` it. It first runs once to warm up. */
export async function costPerGiB(
  [small, large]: readonly [number, number],
  measure: (mib: number) => Promise<Usage>,
): Promise<Cost> {
  await measure(small)
  return costBetween(await measure(small), await measure(large), large - small)
}

/** In s/GiB, on this computer. */
export function sha256Cost(): number {
  const [mib, hash, before] = [randomBytes(2 ** 20), createHash('sha256'), process.threadCpuUsage()]
  for (let count = 0; count < 64; count++) hash.update(mib)
  const { user, system } = process.threadCpuUsage(before)
  return (16 * (user + system)) / 1e6
}
