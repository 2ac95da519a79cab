import { expect } from 'vitest'
import type { Cluster, FoundHost, JoinCode } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { JoinedHost } from '../../mgmt/src/cluster/join/join.schema.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostRole } from '../../mgmt/src/model/members/role.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from './context.ts'
import type { Machine } from './machine.ts'

/** Ends a test that hangs. Three hosts with kernels of their own share two processors; containers need far less. */
export const BUSY_MS = process.env.LAB_NODE === undefined || process.env.OWN_KERNELS ? 600_000 : 180_000
export const soon = { deadlineMs: BUSY_MS, everyMs: 1_000 }
/** Of the blank disk that each emulated host has. */
export const DATA_SERIAL = 'DATA'
/** The first host's network gives the others these addresses, in the order in which they start. */
export const OTHERS = [
  { name: 'bravo', mac: '52:54:00:00:00:32', address: '10.0.2.16' },
  { name: 'charlie', mac: '52:54:00:00:00:33', address: '10.0.2.17' },
  // Only as containers.
  { name: 'delta', mac: '52:54:00:00:00:34', address: '10.0.2.18' },
  { name: 'echo', mac: '52:54:00:00:00:35', address: '10.0.2.19' },
] as const
export const [BRAVO, CHARLIE, DELTA, ECHO] = OTHERS
export type Other = (typeof OTHERS)[number]

/** An export of an NFS server that all hosts reach. */
export interface NfsExport {
  /** For `POST /pools`. */
  source: { type: 'nfs'; server: string; path: string }
  stop(): Promise<void>
}

/** Up to three hosts on one segment, as in a rack. The first is set up, and the way to the others. */
export abstract class ThreeHosts<M extends Machine = Machine> {
  protected machine: M | undefined
  protected readonly others = new Map<Other['name'], M>()
  private client: ApiClient | undefined

  get first(): M {
    return this.machine ?? expect.fail('the first host did not start')
  }
  get api(): ApiClient {
    return this.client ?? expect.fail('the first host did not start')
  }
  machineOf({ name }: Other): M {
    return this.others.get(name) ?? expect.fail(`${name} did not start`)
  }

  /** Boots one for the first time, or again with its disks. */
  abstract boot(other: Other): Promise<M>
  /** Reboots one from the page of the first. */
  abstract reboot(other: Other): Promise<void>
  /** Resolves when all hosts have restarted by themselves, the first one last, and that one responds. */
  abstract followRestarts(): Promise<void>
  /** Has the URL of a host lead to its new address. */
  abstract leadTo(other: Other, address: string): Promise<void>
  abstract startNfs(name: string): Promise<NfsExport>

  async logIn(): Promise<void> {
    this.client = await ApiClient.connect(this.first.url, this.first.fingerprint)
    await this.api.login(PASSWORD)
  }

  protected async requestReboot({ name }: Other): Promise<void> {
    const host = (await this.list<Host>('hosts')).find(each => each.name === name)
    await this.api.post(`/api/v1/hosts/${host?.id}/actions/reboot`, { confirmName: name })
  }

  /** Boots a new host, and adds it to the cluster of the first with the code on its console. */
  async bootAndJoin(other: Other, role?: HostRole): Promise<void> {
    await this.boot(other)
    await this.joinNew(other, role)
  }

  /** The same for a new host that has booted. */
  async joinNew(other: Other, role?: HostRole): Promise<void> {
    const { setupCode } = this.machineOf(other)
    await this.rename(await this.join(other, { state: 'new', code: setupCode }, role), other)
  }

  /** Boots a new host, whose setup page joins the cluster of the first. */
  async bootAndSetUp(other: Other): Promise<void> {
    const { url, fingerprint, setupCode } = await this.boot(other)
    const { code } = await this.api.post<JoinCode>('/api/v1/cluster/code')
    const page = await ApiClient.connect(url, fingerprint)
    const body = { setupCode, address: '10.0.2.15', code }
    const joined = await page.call<JoinedHost>('POST', '/api/v1/setup/actions/join', { body, timeoutMs: BUSY_MS })
    expect(joined.status, joined.bytes.toString()).toBe(200)
    await this.rename(joined.body.hostId, other)
  }

  /** Gives a host its name, as an operator does after it has joined. */
  private async rename(hostId: string, other: Other): Promise<void> {
    const path = `/api/v1/hosts/${hostId}`
    // While the new host becomes a voter, an emulated one may not respond for a moment.
    const change = await until(
      'it is renamed',
      () => this.api.change<Change>('PATCH', path, { hostName: other.name }),
      soon,
    )
    await this.confirm(change)
    await until('it is online', async () => (await this.statuses())[other.name] === 'online', soon)
  }

  /** Confirms a change of any host from the first one. */
  async confirm({ id }: Pick<Change, 'id'>): Promise<void> {
    const path = `/api/v1/changes/${id}`
    const isConfirmed = async () => {
      // The response may be lost with the connection that is changed.
      await this.api.call('POST', `${path}/actions/confirm`)
      return (await this.api.get<Change>(path)).status === 'confirmed'
    }
    await until('the change is confirmed', isConfirmed, soon)
  }

  /** Adds a host that was found on the network. Logs what took how long, and returns its id. */
  async join(
    other: Other,
    { state, code }: { state: FoundHost['state']; code: string },
    role?: HostRole,
  ): Promise<string> {
    const { api } = this
    const times: string[] = []
    let since = performance.now()
    const note = (what: string) => {
      times.push(`${what} ${Math.round((performance.now() - since) / 1000)} s`)
      since = performance.now()
    }
    const find = async () => {
      const { items } = await api.get<{ items: FoundHost[] }>('/api/v1/cluster/found')
      // Announcements are periodic, so the first one may still have an earlier state.
      return items.find(host => host.address === other.address && host.state === state)
    }
    const found = await until(`it is found as ${state}`, find, soon)
    if (['KVM', 'TCG'].includes(this.first.accelerator)) expect(found.model).toContain('QEMU')
    note('found')
    const access = { address: found.address, code, ...(role && { role }) }
    const { log } = await taskDone(api, await api.post('/api/v1/cluster/members', access), BUSY_MS)
    note('joined')
    const isOnline = async () =>
      (await this.cluster()).members.some(({ id, status }) => id === found.id && status === 'online')
    await until('it is online', isOnline, soon)
    note('online')
    const steps = log.map(({ at, message }) => `  ${at.slice(11, 19)} ${message}`)
    console.log([`${other.name}: ${times.join(', ')}`, ...steps].join('\n'))
    return found.id
  }

  /** Waits for a task that takes minutes. Each request costs the first host time that the task needs. */
  async longTaskDone(accepted: { taskId: string }, deadlineMs: number): Promise<Task> {
    const hasEnded = async () => (await this.api.get<Task>(`/api/v1/tasks/${accepted.taskId}`)).endedAt !== null
    await until(`task ${accepted.taskId} ends`, hasEnded, { deadlineMs, everyMs: 5_000 })
    return await taskDone(this.api, accepted)
  }

  /**
   * Waits until one host, by default the first, reaches all others: each finds that out for itself. With one emulated
   * processor, a host does not respond while a guest starts on it.
   */
  async allOnline(from?: ApiClient): Promise<void> {
    const areOnline = async () => {
      const { members } = await (from ?? this.api).get<Cluster>('/api/v1/cluster')
      return members.every(({ status }) => status === 'online')
    }
    await until('all hosts are online', areOnline, soon)
  }

  async loggedIn(other: Other): Promise<ApiClient> {
    const client = await ApiClient.connect(this.machineOf(other).url)
    await client.login(PASSWORD)
    return client
  }

  readonly cluster = () => this.api.get<Cluster>('/api/v1/cluster')
  async statuses(): Promise<Record<string, string>> {
    return Object.fromEntries((await this.cluster()).members.map(({ name, status }) => [name, status] as const))
  }
  async list<T>(kind: string, from = this.api): Promise<T[]> {
    return (await from.get<{ items: T[] }>(`/api/v1/${kind}`)).items
  }
  /** Waits until a list has a resource: one of a busy host appears with a delay. */
  async named<T extends { name: string }>(kind: string, name: string, from = this.api): Promise<T> {
    const find = async () => (await this.list<T>(kind, from)).find(item => item.name === name)
    return await until(`"${name}" is among the ${kind}`, find, soon)
  }
}
