import { execFileSync } from 'node:child_process'
import { setup as prepareLabs } from '../containers/lab/setup.ts'
import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { readResult } from './in-lab.ts'
import { quantile } from './load.ts'
import { comparePauses, type Pause } from './pause-profile.rules.ts'

export const PROGRAM = inRepo('tests/bench/migrations.child.ts')
export const RESULT = inRepo('build/bench-migrations.json')
const DEADLINE_MS = 1_800_000

/** In milliseconds. */
export interface Migration {
  took: number
  /** Its parts: until the target's QEMU has started, until the guest is paused, until it runs, and the rest. */
  prepared: number
  copied: number
  paused: number
  finished: number
  pause: Pause
}

/** In milliseconds; `cpu` and `services` are CPU time. */
export interface Usage {
  took: number
  cpu: number
  services: number
}

export interface Measured {
  evacuation: { vms: number; memoryMiB: number; together: Usage; oneByOne: Usage }
  /** `busiest` and `stream` are CPU seconds of the busiest thread: of one migration, and of one TLS stream. */
  large: { dataMiB: number; ours: Migration[]; bare: Migration[]; busiest: number; stream: number }
}

/** Live migrations between two hosts in containers, whose guests are emulated. Needs root. */
export async function benchMigrations(): Promise<Figure[]> {
  const removeLabs = await prepareLabs()
  try {
    execFileSync(inRepo('image/containers/lab.sh'), [PROGRAM, RESULT], {
      env: { ...process.env, LAB_NODE: process.execPath },
      stdio: ['ignore', 2, 2],
      timeout: DEADLINE_MS,
    })
  } finally {
    removeLabs()
  }
  return migrationFigures(readResult(RESULT))
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
const median = (all: readonly Migration[], key: Exclude<keyof Migration, 'pause'>) =>
  quantile(
    all.map(each => each[key]).toSorted((a, b) => a - b),
    0.5,
  )

const pausesOf = (all: readonly Migration[]) => all.map(({ pause }) => pause)
const partsOf = (all: readonly Migration[]) =>
  (['prepared', 'copied', 'finished'] as const).map(key => seconds(median(all, key))).join(', ')
const usage = ({ took, cpu, services }: Usage) =>
  `${seconds(took)} (${seconds(cpu)} of CPU time, ${seconds(services)} of it in the services)`

export function migrationFigures({ evacuation, large }: Measured): Figure[] {
  const { dataMiB, ours, bare, busiest, stream } = large
  const { vms, memoryMiB, together, oneByOne } = evacuation
  const [took, bareTook] = [median(ours, 'took'), median(bare, 'took')]
  const [paused, barePaused] = [median(ours, 'paused'), median(bare, 'paused')]
  return [
    figure(
      {
        key: 'evacuationRatio',
        what: `evacuating ${vms} VMs, over migrating them one by one`,
        goal: '≤ 0.6 ×',
        unit: '×',
        note: `${usage(together)} against ${usage(oneByOne)}; idle guests of ${memoryMiB} MiB on shared storage`,
      },
      together.took / oneByOne.took,
      { atMost: 0.6 },
    ),
    figure(
      {
        key: 'liveMigrationRatio',
        what: 'live migration of 1 GiB on shared storage, over virsh migrate --tls',
        goal: '≤ 1.1 ×',
        unit: '×',
        note: `${seconds(took)} against ${seconds(bareTook)}, median of ${ours.length}; ${dataMiB} MiB of random data; preparing, copying and finishing take ${partsOf(ours)} against ${partsOf(bare)}`,
      },
      took / bareTook,
      { atMost: 1.1 },
    ),
    figure(
      {
        key: 'liveMigrationPauseMs',
        what: 'its pause of the guest, more than with virsh migrate --tls',
        goal: '≤ 50 ms',
        unit: 'ms',
        note: `${paused} ms against ${barePaused} ms, between libvirt's events on both hosts; ${comparePauses(pausesOf(ours), pausesOf(bare))}`,
      },
      paused - barePaused,
      { atMost: 50 },
    ),
    figure(
      {
        key: 'liveMigrationThread',
        what: 'its busiest thread, over that of one TLS stream',
        goal: '≤ 0.3 ×',
        unit: '×',
        note: `${busiest.toFixed(2)} against ${stream.toFixed(2)} s of CPU time, for ${dataMiB} MiB`,
      },
      busiest / stream,
      { atMost: 0.3 },
    ),
  ]
}
