import { availableParallelism, totalmem } from 'node:os'
import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'

export const RESULT = inRepo('build/bench-success.json')

/** What a host uses for everything but its guests. */
export interface Overhead {
  cores: number
  residentMiB: number
  anonymousMiB: number
  units: { name: string; cores: number; residentMiB: number }[]
}

/** What `success.lab.ts` has measured. Times are in seconds. */
export interface Successes {
  /** The times since the first request at which each step was done, and how long the hosts had booted before it. */
  cluster: { boot: number; joined: number; enabled: number; isProtected: number }
  creations: number[]
  boots: number[]
  migrations: number[]
  guest: { memoryMiB: number; dataMiB: number }
  failover: { running: number; booted: number }
  idleSeconds: number
  /** Of each host. */
  overheads: Overhead[]
}

const SHOWN_UNITS = 5

const shown = (seconds: number) => `${seconds.toFixed(1)} s`

const time = (key: string, what: string, seconds: number, atMost: number, note: string) =>
  figure({ key: `success.${key}`, what, goal: `≤ ${atMost} s`, unit: 's', note }, seconds, { atMost })

function slowest(key: string, what: string, all: readonly number[], atMost: number, note: string): Figure {
  const rounds = `slowest of ${all.length}, fastest ${shown(Math.min(...all))}`
  return time(key, what, Math.max(...all), atMost, `${rounds}; ${note}`)
}

function overheadFigures({ overheads, idleSeconds }: Successes): Figure[] {
  const most = (key: Exclude<keyof Overhead, 'units'>) => Math.max(...overheads.map(each => each[key]))
  const largestUnits = (key: 'cores' | 'residentMiB') =>
    (overheads.find(each => each[key] === most(key))?.units ?? [])
      .toSorted((a, b) => b[key] - a[key])
      .slice(0, SHOWN_UNITS)
      .map(unit => `${unit.name} ${Math.round((100 * unit[key]) / most(key))} %`)
      .join(', ')
  const share = (key: string, what: string, part: number, note: string) =>
    figure({ key: `success.${key}`, what, goal: '≤ 1 % of the host', unit: '%', note }, part * 100, { atMost: 1 })
  const [cores, mib] = [most('cores'), most('residentMiB')]
  const [hostCpus, hostMiB] = [availableParallelism(), totalmem() / 2 ** 20]
  return [
    share(
      'cpu',
      'Overhead: CPU',
      cores / hostCpus,
      `of ${hostCpus} CPUs: ${(cores * 100).toFixed(1)} % of one, over ${idleSeconds} s; that meets the goal from ${Math.ceil(cores * 100)} CPUs; shares: ${largestUnits('cores')}`,
    ),
    share(
      'memory',
      'Overhead: memory',
      mib / hostMiB,
      `of ${Math.round(hostMiB / 1024)} GiB: ${mib.toFixed(0)} MiB resident, ${most('anonymousMiB').toFixed(0)} MiB of it anonymous; that meets the goal from ${Math.ceil((mib * 100) / 1024)} GiB; shares: ${largestUnits('residentMiB')}`,
    ),
  ]
}

export function successFigures(measured: Successes): Figure[] {
  const { cluster, creations, boots, migrations, guest, failover } = measured
  return [
    time(
      'cluster',
      'Three blank hosts to an HA cluster with a protected VM',
      cluster.isProtected,
      60,
      `from the first request of the setup; joined and named after ${shown(cluster.joined)}; shared pool, image and HA after ${shown(cluster.enabled)}; the hosts had booted in ${shown(cluster.boot)}`,
    ),
    slowest('create', 'Creating a VM', creations, 5, 'with a network adapter, and a shared disk from an image'),
    slowest('boot', 'Booting it', boots, 30, 'until a minimal Linux guest reports on its console that it is ready'),
    slowest(
      'migration',
      'Live migration',
      migrations,
      10,
      `a protected VM of ${guest.memoryMiB} MiB with ${guest.dataMiB} MiB of data in memory, until the task has ended`,
    ),
    time(
      'failover',
      'Failover',
      failover.booted,
      60,
      `from a power cut until the guest has booted on another host and read its disk, without a BMC; listed as running after ${shown(failover.running)}`,
    ),
    ...overheadFigures(measured),
  ]
}

/** What an administrator waits for, through the API of three hosts in containers. Needs root. */
export const benchSuccess = async (): Promise<Figure[]> => successFigures(measureInLab('success', RESULT))
