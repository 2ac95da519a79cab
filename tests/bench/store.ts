import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pino } from 'pino'
import { fillCluster } from '../../mgmt/src/core/store/replicated/fill.ts'
import { openReplicatedStore } from '../../mgmt/src/core/store/replicated/open.ts'
import { openSqliteStore } from '../../mgmt/src/core/store/sqlite.ts'
import type { Store } from '../../mgmt/src/core/store/store.ts'
import { etcdMembers } from '../../mgmt/src/testing/etcd.ts'
import { cpuMicroseconds } from './cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const RECORDS = sized(201, 3)
const COPIED = sized(10_000, 10)
const IDLE_S = sized(20, 0.5)
/** As large as the record of a VM. */
const VALUE = { name: 'web', config: { text: 'x'.repeat(1_500) } }

const put = (key: string) => ({ op: 'put' as const, key, value: VALUE })

async function medianMs(run: (index: number) => Promise<unknown>): Promise<number> {
  const times: number[] = []
  for (let index = 0; index < RECORDS; index++) {
    const begin = performance.now()
    await run(index)
    times.push(performance.now() - begin)
  }
  return times.sort((a, b) => a - b)[RECORDS >> 1] ?? 0
}

async function measure(store: Store) {
  return {
    create: await medianMs(index => store.commit([put(`/a/${index}`)], [{ key: `/a/${index}`, revision: 0 }])),
    get: await medianMs(index => store.get(`/a/${index}`)),
    list: await medianMs(() => store.list('/a/')),
  }
}

/** Memory of its own; the rest is its program and its file, which the kernel can drop. */
const ownMiB = (pid: number): number =>
  Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024

/** The store of three hosts compared with that of a single one, and the cost of a member of etcd. */
export async function benchStore(): Promise<Figure[]> {
  const cluster = await etcdMembers(3, { secure: true, isDurable: true })
  const { directory, endpoints, tls, members } = cluster
  const [endpoint] = endpoints
  if (endpoint === undefined) throw new Error('no member')
  const lone = openSqliteStore(join(directory, 'lone.db'))
  try {
    await cluster.start()
    const alone = await measure(lone)
    const entries = Array.from({ length: COPIED }, (_, index) => {
      return { key: `/b/${index}`, value: VALUE, revision: 1, createRevision: 1 }
    })
    const begin = performance.now()
    await fillCluster(endpoint, tls?.(endpoint.hostId), { entries, revision: 1 })
    const copied = performance.now() - begin

    const { hostId } = endpoint
    const log = pino({ level: 'warn' })
    const store = openReplicatedStore({ path: join(directory, 'copy.db'), hostId, endpoints, tls: tls?.(hostId), log })
    await store.synced(AbortSignal.timeout(30_000))
    const three = await measure(store)
    const pids = members.flatMap(({ runner }) => runner.pid ?? [])
    const used = pids.map(cpuMicroseconds)
    await delay(IDLE_S * 1000)
    const percent = pids.map((pid, index) => (cpuMicroseconds(pid) - (used[index] ?? 0)) / IDLE_S / 10_000)
    await store.close()

    const without = (value: number) => `${value.toFixed(2)} ms on a lone host`
    const of = (key: string, what: string, unit: string, note: string, value: number, goal?: number) =>
      figure(
        { key, what, goal: goal === undefined ? 'none stated' : `≤ ${goal} ${unit}`, unit, note },
        value,
        goal === undefined ? null : { atMost: goal },
      )
    return [
      of('cluster.create', 'record created in a cluster, p50', 'ms', without(alone.create), three.create),
      of('cluster.get', 'record read in a cluster, p50', 'ms', without(alone.get), three.get),
      of('cluster.list', `${RECORDS} records listed in a cluster, p50`, 'ms', without(alone.list), three.list),
      of('cluster.fill', `${COPIED} records copied into a new cluster`, 's', '', copied / 1000),
      of('cluster.cpu', 'a member of etcd at idle', '% of a core', `over ${IDLE_S} s`, Math.max(...percent), 1.5),
      of('cluster.memory', 'its memory', 'MiB', `with ${COPIED} records`, Math.max(...pids.map(ownMiB)), 90),
    ]
  } finally {
    await lone.close()
    await cluster.destroy()
  }
}
