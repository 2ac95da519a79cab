import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { text } from 'node:stream/consumers'
import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const SEEDS = Number(process.env.SEEDS ?? sized(10_000, 2))
export const RESULT = inRepo('build/bench-failover.json')

/** What `failover.lab.ts` has measured. */
export interface Failovers {
  seconds: number[]
  /** The same with fencing through a BMC. */
  bmcSeconds: number[]
  guardMiB: { own: number; locked: number }
}

/** Random runs of the guard and the service in simulated time. */
export async function benchFencing(): Promise<Figure[]> {
  const program = inRepo('mgmt/src/testing/simulation/failover/main.child.ts')
  const each = Math.ceil(SEEDS / availableParallelism())
  const failures = async (_: unknown, index: number) => {
    const args = [program, String(1 + index * each), String(each)]
    const printed = await text(spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] }).stdout)
    const [, failed] = /runs, (\d+) failed/.exec(printed) ?? []
    if (failed === undefined) throw new Error('the random runs did not end')
    return Number(failed)
  }
  const failed = await Promise.all(Array.from({ length: availableParallelism() }, failures))
  const fields = {
    key: 'fencing.runs',
    what: 'Simulated runs in which a VM runs twice, or stays off',
    goal: 'none',
    unit: '',
    note: `${each * failed.length} seeds: partitions, lost zones and pools, crashes and hangs of service and guard, slow and silent BMCs and storage fences, full disks, clock drift and jumps`,
  }
  return [
    figure(
      fields,
      failed.reduce((sum, count) => sum + count),
      { atMost: 0 },
    ),
  ]
}

export function failoverFigures({ seconds, bmcSeconds, guardMiB }: Failovers): Figure[] {
  const sorted = seconds.toSorted((a, b) => a - b)
  const time = {
    key: 'failover.watchdog',
    what: 'Loss of a host until its VM runs on another one, with a watchdog alone',
    goal: '≤ 45 s',
    unit: 's',
    note: `p95 of ${sorted.length}, median ${quantile(sorted, 0.5).toFixed(1)} s; until libvirt reports it as running`,
  }
  const fenced = bmcSeconds.toSorted((a, b) => a - b)
  const bmcTime = {
    key: 'failover.bmc',
    what: 'Loss of a host until its VM runs on another one, with fencing through a BMC',
    goal: '≤ 15 s',
    unit: 's',
    note: `p95 of ${fenced.length}, median ${quantile(fenced, 0.5).toFixed(1)} s; its cable is pulled; a Redfish mock and ipmi_sim in turns, which cut the power at once`,
  }
  const memory = {
    key: 'failover.guard-memory',
    what: 'Memory of the fencing guard',
    goal: '≤ 40 MiB',
    unit: 'MiB',
    note: `anonymous memory at the end; it also locks ${guardMiB.locked.toFixed(0)} MiB of the code that it shares with the service`,
  }
  return [
    figure(time, quantile(sorted, 0.95), { atMost: 45 }),
    figure(bmcTime, quantile(fenced, 0.95), { atMost: 15 }),
    figure(memory, guardMiB.own, { atMost: 40 }),
  ]
}

/** Three hosts in containers. Needs root. */
export const benchFailover = async (): Promise<Figure[]> => failoverFigures(measureInLab('failover', RESULT))
