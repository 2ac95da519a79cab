import { SANDBOX_SWITCH } from '../../mgmt/src/system/systemd/sandbox.ts'
import { replicateWithKills } from '../../mgmt/src/testing/replication/kills.ts'
import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'
import { writesFigure } from './replication-writes.ts'
import { sized } from './scale.ts'

export const RESULT = inRepo('build/bench-replication.json')
export const ROUND_TRIP_MS = 50

/** What `replication.lab.ts` has measured. */
export interface Replications {
  age: { vms: number; seconds: number; oldestSeconds: number; points: number }
  /** Seconds of CPU time on both hosts, for the first copy of an empty disk of 4 TiB. */
  emptyDisk: { source: number; target: number }
  /** Milliseconds for each cycle, above the idle use of the hosts. */
  cpu: { cycles: number; source: number; target: number }
  workerMiB: number
}

export function replicationFigures({ age, emptyDisk, cpu, workerMiB }: Replications): Figure[] {
  const oldest = {
    key: 'replication.age',
    what: `age of replicas, ${age.vms} VMs on a host with a day of recovery points, ${ROUND_TRIP_MS} ms between the sites`,
    goal: '≤ 60 s',
    unit: 's',
    note: `the oldest that the target listed within ${age.seconds} s, with a cycle every 30 s; at least ${age.points} points each`,
  }
  const cycle = {
    key: 'replication.cpu',
    what: 'CPU for a cycle with few changes on two disks',
    goal: '≤ 100 ms',
    unit: 'ms',
    note: `${cpu.source.toFixed(0)} ms on the source and ${cpu.target.toFixed(0)} ms on the target: all processes, with QEMU, libvirt and applying the logs; mean of ${cpu.cycles}`,
  }
  const empty = {
    key: 'replication.empty',
    what: 'CPU for the first copy of an empty disk of 4 TiB',
    goal: '≤ 5 s',
    unit: 's',
    note: `${emptyDisk.source.toFixed(1)} s on the source and ${emptyDisk.target.toFixed(1)} s on the target: all processes, with the creation of the volume`,
  }
  const memory = {
    key: 'replication.memory',
    what: 'memory of the worker',
    goal: 'none stated',
    unit: 'MiB',
    note: 'anonymous, on the target at the end; before the first replication, neither host had one',
  }
  return [
    figure(oldest, age.oldestSeconds, { atMost: 60 }),
    figure(cycle, cpu.source + cpu.target, { atMost: 100 }),
    figure(empty, emptyDisk.source + emptyDisk.target, { atMost: 5 }),
    figure(memory, workerMiB, null),
  ]
}

/** Two sites in containers. Needs root. */
export const benchReplication = async (): Promise<Figure[]> => [
  ...replicationFigures(measureInLab('replication', RESULT)),
  await writesFigure(),
]

export async function benchReplicaKills(): Promise<Figure[]> {
  process.env[SANDBOX_SWITCH] = 'off'
  const { kills, inconsistent, checked, checkedPoints, inFirstCopy, lostAcknowledgements, byPhase } =
    await replicateWithKills(1, sized(1000, 2))
  const phases = Object.entries(byPhase).map(([phase, count]) => `${phase} ${count}`)
  const fields = {
    key: 'replication.kills',
    what: `inconsistent replicas after ${kills} kills and cut links`,
    goal: 'none',
    unit: '',
    note: `${phases.join(', ')}; ${checked} replicas and ${checkedPoints} recovery points compared with the guest's history, ${lostAcknowledgements} lost acknowledgements, ${inFirstCopy} interrupted first copies`,
  }
  return [figure(fields, inconsistent, { atMost: 0 })]
}
