import type { ApiClient } from '../lib/api.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { type Figure, figure } from './goals.ts'
import { cpuTimes, load, quantile, type Target } from './load.ts'
import { sized } from './scale.ts'

const ROUNDS = sized(30, 1)
const ROUND_SECONDS = 0.2
const ROUND_CPU_MS = 20

/** Milliseconds for a request. */
interface Round {
  wait: number
  work: number
}

interface Items {
  items: { id: string; state: { hostName: string } }[]
}

/**
 * A VM of another host compared with one of the host that receives the request, in turn, one request at a time. Each
 * host is a process. The result is the time that a client waits; the processor time of both hosts is hardly changed by
 * other work on the computer.
 */
export async function benchForwarding(): Promise<Figure[]> {
  const asked = await SimService.start({ seed: 1, host: 'asked', validateResponses: false })
  const owner = await SimService.start({ seed: 1, host: 'owner', validateResponses: false })
  try {
    const api = await asked.setUp()
    const access = { address: new URL(owner.url).host, code: owner.setupCode }
    await taskDone(api, await api.post('/api/v1/cluster/members', access))
    const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'bench', role: 'viewer' })
    const target = async (hostName: string): Promise<Target> => ({
      host: '127.0.0.1',
      port: Number(new URL(asked.url).port),
      path: await vmOf(api, hostName),
      headers: { authorization: `Bearer ${secret}` },
    })
    const [direct, forwarded] = [await target('asked'), await target('owner')]
    const wait = async (to: Target) => (await load(to, 1, ROUND_SECONDS)).p50
    /** Of one request. The kernel updates a thread's time only now and then, so single requests say nothing. */
    const work = async (to: Target, pids: readonly number[]) => {
      const times = await cpuTimes(to, pids, ROUND_CPU_MS)
      return times.reduce((sum, ms) => sum + ms, 0) / times.length
    }
    const rounds = { direct: [] as Round[], forwarded: [] as Round[] }
    for (let round = 0; round < ROUNDS; round++) {
      rounds.direct.push({ wait: await wait(direct), work: await work(direct, [asked.pid]) })
      rounds.forwarded.push({ wait: await wait(forwarded), work: await work(forwarded, [asked.pid, owner.pid]) })
    }
    // This ignores the first rounds and those that other work has disturbed.
    const low = (of: keyof typeof rounds, kind: keyof Round) =>
      quantile(
        rounds[of].map(round => round[kind]).sort((a, b) => a - b),
        0.1,
      )
    const [ms, cpu] = [
      [low('forwarded', 'wait'), low('direct', 'wait')],
      [low('forwarded', 'work'), low('direct', 'work')],
    ]
    const both = ([one = 0, other = 0]: number[]) => `${one.toFixed(2)} against ${other.toFixed(2)} ms`
    const note = `${both(ms)}, median; processor time of the hosts: ${both(cpu)}`
    const what = 'time that forwarding adds to the GET of a VM'
    const added = low('forwarded', 'wait') - low('direct', 'wait')
    return [figure({ key: 'forwardingAddedMs', what, goal: '≤ 2 ms', unit: 'ms', note }, added, { atMost: 2 })]
  } finally {
    await Promise.all([asked.stop(), owner.stop()])
  }
}

/** The address of a VM that runs on this host. */
async function vmOf(api: ApiClient, hostName: string): Promise<string> {
  const find = async () => {
    const { items } = await api.get<Items>('/api/v1/vms')
    return items.find(({ state }) => state.hostName === hostName)?.id
  }
  return `/api/v1/vms/${await until(`a VM of ${hostName} is listed`, find, { deadlineMs: 30_000 })}`
}
