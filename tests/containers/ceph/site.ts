import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Cluster } from '../../../mgmt/src/cluster/cluster.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { CephCluster, CephProblem } from '../../../mgmt/src/storage/types/ceph/cluster.schema.ts'
import { ApiClient } from '../../lib/api.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD } from '../../system/context.ts'
import { type Container, SHARED } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

export const SLOWLY = { deadlineMs: 480_000, everyMs: 4_000 }
export const LONG = { timeout: 1_800_000 }
export const CEPH_FAULTS = [
  // Daemons end, and are restarted, while their host has no address yet or finds no monitor.
  /^systemd: limiquantix-ceph@\S+: (Failed with result 'exit-code'|Scheduled restart)/,
  // A removed one is stopped just as it restarts. A crash has a line of its own.
  /^systemd: limiquantix-ceph@\S+: (Control process exited, code=killed, status=15|Failed with result 'signal')/,
]
/** The monitor of a removed host can abort when it meets the others, before that host deletes it. */
export const removedMonitorFault = (name: string) =>
  new RegExp(`^systemd: limiquantix-ceph@mon\\.${name}\\.service: Main process exited, code=killed, status=6`)
/** udev cannot probe an erased disk that is only a file. */
export const ERASING_FAULT = /^systemd: limiquantix-run-\S+ Failed with result/
/** As in client.py: so many writes of each queue reach all of its objects. */
const [QUEUES, OBJECTS] = [4, 12]

/** A client that writes to the pool from one host. */
export class Writer {
  readonly host: Container
  readonly name: string

  constructor(host: Container, name: string) {
    this.host = host
    this.name = name
  }

  /** When each queue got its acknowledgements, in seconds. */
  private times(): number[][] {
    const lines = readFileSync(join(SHARED, this.name), 'utf8').split('\n').slice(0, -1)
    const rows = lines.map(line => line.split(' ').map(Number))
    return Array.from({ length: QUEUES }, (_, queue) => rows.flatMap(([own, , at = 0]) => (own === queue ? at : [])))
  }

  writesSince(sinceMs: number): boolean {
    return this.times().every(times => times.filter(at => at * 1000 > sinceMs).length > OBJECTS)
  }

  async flows(): Promise<void> {
    const since = Date.now()
    await until(`${this.host.name} writes`, () => this.writesSince(since), { ...SLOWLY, everyMs: 1_000 })
  }

  /** In seconds. */
  longestStall(): number {
    const gaps = this.times().flatMap(times => times.map((at, index) => at - (times[index - 1] ?? at)))
    return Math.round(Math.max(...gaps) * 10) / 10
  }
}

/** Hosts in containers with a Ceph pool, and what can happen to them. */
export class CephSite {
  poolId = ''
  readonly hosts: ContainerHosts
  private writers: Writer[] = []
  private readonly sessions = new Map<Container, { boots: number; api: ApiClient }>()

  constructor(hosts: ContainerHosts) {
    this.hosts = hosts
  }

  async apiOf(host: Container): Promise<ApiClient> {
    const known = this.sessions.get(host)
    if (known?.boots === host.boots) return known.api
    const api = await ApiClient.connect(host.url)
    await api.login(PASSWORD)
    this.sessions.set(host, { boots: host.boots, api })
    return api
  }

  async memberOf({ address }: Container, from = this.hosts.first): Promise<Cluster['members'][number]> {
    const { members } = await (await this.apiOf(from)).get<Cluster>('/api/v1/cluster')
    return members.find(({ addresses }) => addresses.includes(address)) ?? expect.fail(`no member has ${address}`)
  }

  async run(from: Container, path: string, body: object | undefined): Promise<string> {
    const api = await this.apiOf(from)
    const accepted = await api.post<{ taskId: string; resourceId: string }>(`/api/v1${path}`, body)
    const hasEnded = async () => (await api.get<{ endedAt: string | null }>(`/api/v1/tasks/${accepted.taskId}`)).endedAt
    await until(`${path} ends`, hasEnded, { ...SLOWLY, deadlineMs: LONG.timeout })
    await taskDone(api, accepted)
    return accepted.resourceId
  }

  async act(from: Container, action: string, body: object): Promise<void> {
    await this.run(from, `/pools/${this.poolId}/actions/${action}`, body)
  }

  async addDisks(host: Container, disks: readonly string[], options = {}): Promise<void> {
    await this.untilStatus(host, 'online')
    const { id } = await this.memberOf(host)
    await this.run(this.hosts.first, `/hosts/${id}/pools/${this.poolId}/actions/add-disks`, { disks, ...options })
  }

  /** On these disks of the first host and of the others. */
  async createPool(others: readonly Container[], disks: readonly string[], copies = 4): Promise<void> {
    const otherHosts = []
    for (const host of others) otherHosts.push({ hostId: (await this.memberOf(host)).id, disks })
    const source = { type: 'ceph', disks, otherHosts, copies }
    this.poolId = await this.run(this.hosts.first, '/pools', { name: 'mirror', source })
  }

  async state(from = this.hosts.first): Promise<CephCluster> {
    return await (await this.apiOf(from)).get<CephCluster>(`/api/v1/pools/${this.poolId}/cluster`)
  }

  /** Until the pool reports this problem. */
  async problem(code: string, from = this.hosts.first): Promise<CephProblem> {
    const find = async () => (await this.state(from)).problems.find(problem => problem.code === code)
    return await until(`the pool reports ${code}`, find, SLOWLY)
  }

  /** Until all copies exist, and this number of monitors. */
  async whole(monitors: number, from = this.hosts.first): Promise<CephCluster> {
    const check = async () => {
      const state = await this.state(from)
      expect(state.problems.map(({ code }) => code).join()).not.toMatch(/^(OSD|PG)_|,(OSD|PG)_|WITNESS|COPIES|MGR/)
      expect(state).toMatchObject({ completePercent: 100, monitors: { total: monitors, responding: monitors } })
      return state
    }
    return await until('the pool is whole', check, SLOWLY)
  }

  /** Until the pool has this status on a host, which is what high availability goes by. */
  async untilStatus(host: Container, wanted: 'online' | 'offline'): Promise<void> {
    const { id } = await this.memberOf(host, host)
    const check = async () => {
      const { state } = await this.hosts.named<Pool>('pools', 'mirror', await this.apiOf(host))
      return state.hosts?.some(({ hostId, status }) => hostId === id && status === wanted)
    }
    await until(`the pool is ${wanted} on ${host.name}`, check, { ...SLOWLY, everyMs: 1_000 })
  }

  private async outputOf(host: Container, command: string): Promise<string> {
    const { code, output } = await host.sh(`${command} 2>/dev/null`, SLOWLY.deadlineMs)
    expect(code, command).toBe(0)
    return output.trim()
  }

  async tell(host: Container, command: string): Promise<string> {
    return await this.outputOf(host, `ceph -c /var/lib/ceph/ceph.conf ${command}`)
  }

  async ceph<T>(host: Container, command: string): Promise<T> {
    return JSON.parse(await this.tell(host, `-f json ${command}`))
  }

  /** Writes a text to 40 objects. A client cannot connect while the monitors elect their leader. */
  async fill(host: Container, text: string): Promise<void> {
    await until(
      `${host.name} writes`,
      () => this.outputOf(host, `${this.client} fill ${text}`).then(() => true),
      SLOWLY,
    )
  }

  /** The different texts in those objects. */
  async texts(host: Container): Promise<string> {
    return await until(`${host.name} reads`, () => this.outputOf(host, `${this.client} texts`), SLOWLY)
  }

  get client(): string {
    return `python3 /lab/repository/tests/containers/ceph/client.py ${this.poolId}`
  }

  async write(host: Container): Promise<Writer> {
    await this.untilStatus(host, 'online')
    const writer = new Writer(host, `writer-${this.writers.length}`)
    this.writers.push(writer)
    await host.sh(`systemd-run --unit=${writer.name} ${this.client} write /lab/shared/${writer.name}`)
    await writer.flows()
    return writer
  }

  /** Ends the writers, and reads back all that was ever acknowledged to them. */
  async expectNothingLost(from: Container): Promise<void> {
    for (const host of this.hosts.all) if (host.hasPower) await host.sh("systemctl stop 'writer-*'")
    const read = async () =>
      JSON.parse((await from.sh(`${this.client} verify /lab/shared/writer-* 2>/dev/null`)).output)
    const { checked, missing } = await until('the pool is read', read, SLOWLY)
    expect(checked).toBeGreaterThan(this.writers.length * QUEUES * OBJECTS)
    expect(missing).toBe(0)
    console.log(`${checked} acknowledged writes were read back`)
  }

  /** The cables go first: a kernel would reset the connections of killed daemons, which Ceph notices at once. */
  async cutPower(...hosts: readonly Container[]): Promise<void> {
    for (const host of hosts) await host.setLink(false)
    for (const host of hosts) await host.off()
    for (const host of hosts) await host.setLink(true)
  }

  /** The two sides lose each other, but no other host. */
  split(one: readonly Container[], other: readonly Container[]): Disposable {
    const cables = (side: readonly Container[]) => side.map(({ address }) => `lan-${address.split('.')[3]}`)
    const drop = (from: readonly Container[], to: readonly Container[]) =>
      cables(from).map(
        cable => `chain ${cable} { type filter hook ingress device "${cable}" priority 0;
          ip daddr { ${to.map(({ address }) => address).join()} } drop; }`,
      )
    execFileSync('nft', [`table netdev split {\n${[...drop(one, other), ...drop(other, one)].join('\n')}\n}`])
    return { [Symbol.dispose]: () => void execFileSync('nft', ['delete table netdev split']) }
  }
}
