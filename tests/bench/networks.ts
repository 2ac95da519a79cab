import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { comparePauses, type Pause } from './pause-profile.rules.ts'

export const RESULT = inRepo('build/bench-networks.json')

/** What `networks.lab.ts` has measured. Times are in seconds. */
export interface NetworkResults {
  idleMB: number
  loadedMB: number
  rules: number[]
  backends: number[]
  failovers: number[]
  /** The longest gap between replies in each migration: of a filtered, routed guest, and of a plain bridged one. */
  pauses: { routed: number[]; plain: number[] }
  /** The part of each gap in which the guest did not run. */
  suspensions: { routed: Pause[]; plain: Pause[] }
  /** Idle TCP connections that have not survived a migration. */
  ended: number
  /** Pings that a migrating guest has answered twice. */
  duplicates: number
  /** Samples with two open gates. */
  overlaps: number
  /** Pings, by what happened meanwhile. */
  lost: Record<string, number>
}

const atMost = (key: string, what: string, value: number, limit: number, unit: string, note: string) =>
  figure({ key: `networks.${key}`, what, goal: limit ? `≤ ${limit} ${unit}` : 'none', unit, note }, value, {
    atMost: limit,
  })

export function networkFigures({
  idleMB,
  loadedMB,
  overlaps,
  ended,
  duplicates,
  lost,
  pauses,
  suspensions,
  ...times
}: NetworkResults): Figure[] {
  const slowest = (key: keyof typeof times, what: string, limit: number, method: string) => {
    const note = `slowest of ${times[key].length}, fastest ${Math.min(...times[key]).toFixed(1)} s; ${method}`
    return atMost(key, what, Math.max(...times[key]), limit, 's', note)
  }
  const total = Object.values(lost).reduce((sum, count) => sum + count, 0)
  const causes = Object.entries(lost).map(([what, count]) => `${what} ${count}`)
  const medianMs = (all: number[]) => Math.round(1000 * (all.toSorted((a, b) => a - b)[all.length >> 1] ?? Number.NaN))
  const [routed, plain] = [medianMs(pauses.routed), medianMs(pauses.plain)]
  return [
    slowest('rules', 'A changed rule applies', 2, 'until guests on two hosts accept a connection'),
    atMost(
      'lost',
      'Packets lost by changes of rules and by restarts',
      total,
      0,
      '',
      `20 pings a second: ${causes.join(', ')}`,
    ),
    atMost(
      'pause',
      'Added pause of a live migration',
      routed - plain,
      150,
      'ms',
      `gap in pings, median of ${pauses.routed.length}: ${routed} ms with a group behind a router, ${plain} ms bridged without one; ${comparePauses(suspensions.routed, suspensions.plain)}; ${duplicates} duplicates`,
    ),
    atMost(
      'ended',
      'TCP connections ended by a live migration',
      ended,
      0,
      '',
      `of ${pauses.routed.length} idle ones, in which the server speaks next`,
    ),
    slowest('failovers', 'Failover of a gateway', 15, 'from a pulled cable until a floating IP responds'),
    atMost(
      'overlaps',
      'Two gateways at once',
      overlaps,
      0,
      '',
      'the switches of all hosts are polled during each failover',
    ),
    slowest('backends', 'A dead backend is left out', 5, 'HTTP check, until 12 requests in a row have avoided it'),
    atMost('memory', 'Memory of OVN and Open vSwitch', loadedMB, 500, 'MB', 'PSS on the host with 100 adapters'),
    atMost('idle', 'Memory of OVN without groups or overlays', idleMB, 40, 'MB', 'PSS of its units'),
  ]
}

/** Three hosts in containers, with 1,000 adapters and 200 security groups. Needs root. */
export const benchNetworks = async (): Promise<Figure[]> => networkFigures(measureInLab('networks', RESULT))
