import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Cluster, FoundHost } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { cpuMicroseconds } from './cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const IDLE_MS = sized(60_000, 500)
/** Time after a start until background work has ended. */
const WARM_UP_MS = sized(20_000, 0)
const MIB = 1024

/** Leaves out the commands of the service that end while they are being measured. */
function whileAlive<T>(pids: readonly number[], read: (pid: number) => T): [pid: number, value: T][] {
  return pids.flatMap((pid): [number, T][] => {
    try {
      return [[pid, read(pid)]]
    } catch (error) {
      if (/^(ENOENT|ESRCH)$/.test((error as NodeJS.ErrnoException).code ?? '')) return []
      throw error
    }
  })
}

const childrenOf = (pid: number) =>
  readdirSync(`/proc/${pid}/task`).flatMap(thread =>
    readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  )
/** A process and all of its descendants. */
const family = (pid: number): number[] => [
  pid,
  ...whileAlive([pid], childrenOf).flatMap(([, pids]) => pids.flatMap(family)),
]

/** Returns a function that tells the share of a core that the processes have used since. */
function measureCpu(pids: readonly number[]): () => number {
  const before = new Map(whileAlive(pids, cpuMicroseconds))
  const at = performance.now()
  return () =>
    whileAlive([...before.keys()], cpuMicroseconds).reduce((sum, [pid, now]) => sum + now - (before.get(pid) ?? 0), 0) /
    (performance.now() - at) /
    10
}
const residentKiB = (pid: number) =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
const memoryMiB = (pids: readonly number[]) =>
  whileAlive(pids, residentKiB).reduce((sum, [, kib]) => sum + kib, 0) / MIB

/**
 * How long it takes to add a host, and the cost of being a voting host of a cluster, compared with a host without one.
 */
export async function benchMembers(): Promise<Figure[]> {
  const services: SimService[] = []
  const start = async (host: string) => {
    const service = await SimService.start({ seed: 0, host, discovery: true, validateResponses: false })
    services.push(service)
    return service
  }
  try {
    const [alone, member] = [await start('alone'), await start('member')]
    await alone.setUp()
    const api = await member.setUp()
    const other = await start('other')
    const seen = await timed(() =>
      until('it is found', async () => await isFound(api, 'other'), { deadlineMs: 120_000, everyMs: 20 }),
    )
    const joined = await timed(async () => {
      const body = { address: new URL(other.url).host, code: other.setupCode }
      await taskDone(api, await api.post('/api/v1/cluster/members', body))
      const isOnline = async () =>
        (await api.get<Cluster>('/api/v1/cluster')).members.filter(({ status }) => status === 'online').length === 2
      await until('it is a member', isOnline, { deadlineMs: 120_000, everyMs: 20 })
    })

    // The measurement is about idle time.
    await pause(WARM_UP_MS)
    const [ofMember, ofAlone] = [family(member.pid), family(alone.pid)]
    const percent = { member: measureCpu(ofMember), alone: measureCpu(ofAlone) }
    await pause(IDLE_MS)
    const cpu = { member: percent.member(), alone: percent.alone() }
    const memory = { member: memoryMiB(ofMember), alone: memoryMiB(ofAlone) }
    const against = ({ member, alone }: typeof cpu, unit: string) =>
      `${member.toFixed(2)} ${unit} against ${alone.toFixed(2)} ${unit} of a lone host`
    return [
      figure(
        { key: 'hostFoundS', what: 'new host in the list', goal: '≤ 2 s', unit: 's', note: 'after it responds' },
        seen,
        {
          atMost: 2,
        },
      ),
      figure(
        { key: 'hostAddedS', what: 'new host is a member', goal: '≤ 10 s', unit: 's', note: 'after the code was sent' },
        joined,
        {
          atMost: 10,
        },
      ),
      figure(
        {
          key: 'memberMiB',
          what: 'memory of a voter',
          goal: '≤ 90 MiB more',
          unit: 'MiB',
          note: against(memory, 'MiB'),
        },
        memory.member - memory.alone,
        { atMost: 90 },
      ),
      figure(
        {
          key: 'memberCpu',
          what: 'idle CPU of a voter',
          goal: '≤ 1.5 % of a core more',
          unit: '%',
          note: against(cpu, '%'),
        },
        cpu.member - cpu.alone,
        { atMost: 1.5 },
      ),
    ]
  } finally {
    await Promise.all(services.map(service => service.stop()))
  }
}

/** Duration of `work` in seconds. */
async function timed(work: () => Promise<unknown>): Promise<number> {
  const begin = performance.now()
  await work()
  return (performance.now() - begin) / 1000
}

const isFound = async (api: ApiClient, name: string) =>
  (await api.get<{ items: FoundHost[] }>('/api/v1/cluster/found')).items.some(host => host.name === name)
