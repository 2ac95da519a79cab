import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import { sharedSegment } from '../../image/qemu/arguments.ts'
import type { Cluster, FoundHost, JoinCode } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import { blankDisk } from './disks.ts'
import { CPUS_BESIDE, freePorts, Machine, machineDirectory } from './machine.ts'
import { plugAdapter, resumeHost } from './saved-host.ts'
import { SlowClock } from './slow-clock.ts'
import { KEEP } from './suite.ts'

/** Each has a processor of its own at best, and there are three. */
export const BUSY_MS = 600_000
export const soon = { deadlineMs: BUSY_MS, everyMs: 1_000 }
const MEMORY_MIB = 3072
/** Of the blank disk that each has. */
export const DATA_SERIAL = 'DATA'
const DATA_MIB = 4096
/** The first host's network gives the others these addresses, in the order in which they start. */
export const [BRAVO, CHARLIE] = [
  { name: 'bravo', mac: '52:54:00:00:00:32', address: '10.0.2.16' },
  { name: 'charlie', mac: '52:54:00:00:00:33', address: '10.0.2.17' },
] as const
export type Other = typeof BRAVO | typeof CHARLIE
/** What QEMU's own network sends, and the first host's switch passes on. */
const OWN_NETWORK = ['52:55:00:00:00:00/ff:ff:00:00:00:00', '52:56:00:00:00:00/ff:ff:00:00:00:00']

/** On the console at the beginning of each boot. */
const FIRMWARE = 'BdsDxe: starting'

/**
 * Frames that a machine sends to the segment also return to it. Without this, its switch would learn that their sender is
 * on the segment. Nobody may be able to reach it before that, so its own console tells when it has started.
 */
async function ignoreOwnFrames(
  name: string,
  mac: string,
  {
    passedOn = [],
    afterConsole = 0,
    deadlineMs = BUSY_MS,
  }: { passedOn?: readonly string[]; afterConsole?: number; deadlineMs?: number } = {},
): Promise<void> {
  const senders = ['$(cat /sys/class/net/br-uplink/address)', ...passedOn].join(' ')
  const card = `ovs-vsctl --timeout=30 list-ports br-uplink | while read -r port; do grep -q ${mac} "/sys/class/net/$port/address" && echo "$port"; done`
  const rule = 'priority=200,in_port=$card,dl_src=$sender,actions=drop'
  const rules = `for sender in ${senders}; do ovs-ofctl add-flow br-uplink "${rule}" || exit 1; done`
  const isDone = async () => {
    const machine = await Machine.attach(name)
    // Before that, the boot loader would take the command for keys.
    const shown = (await machine?.console())?.slice(afterConsole) ?? ''
    const isUp = shown.includes('Press Enter for the menu', Math.max(0, shown.lastIndexOf(FIRMWARE)))
    if (machine === undefined || !isUp || (afterConsole > 0 && !shown.includes(FIRMWARE))) return false
    const end = await machine.sh(`card=$(${card}); [ -n "$card" ] && (${rules})`, 20_000).catch(() => undefined)
    return end?.code === 0
  }
  await until(`${name} ignores its own frames`, isDone, { deadlineMs, everyMs: 2_000 })
}

/** Three appliances on one segment, as in a rack, each with a blank disk. The first is set up, and the way to the others. */
export class ThreeHosts {
  private machine: Machine | undefined
  private client: ApiClient | undefined
  private readonly others = new Map<Other['name'], Machine>()
  private segment = 0
  private ports = { bravo: 0, charlie: 0 }
  private disks = ''
  private readonly slowdown: number | undefined
  private clock: SlowClock | undefined

  /** Without KVM, the clocks of the hosts run `slowdown` times slower. */
  constructor(slowdown?: number) {
    this.slowdown = slowdown
  }

  get first(): Machine {
    return this.machine ?? expect.fail('the first host did not start')
  }
  get api(): ApiClient {
    return this.client ?? expect.fail('the first host did not start')
  }

  async start(): Promise<void> {
    if (KEEP && (await this.attach())) return
    await this.startClock()
    const [[shared, bravo], [charlie]] = [await freePorts(), await freePorts()]
    this.segment = shared
    this.ports = { bravo, charlie }
    this.disks = await machineDirectory('three-disks')
    await writeFile(join(this.disks, 'segment.json'), JSON.stringify({ port: shared, since: this.clock?.since }))
    const forwards = [BRAVO, CHARLIE].map(({ name, address }) => ({ port: this.ports[name], to: 443, address }))
    const options = { forwards, extraArgs: sharedSegment('segment', shared) }
    this.machine = await (this.clock?.newHost('three-alpha', options) ?? resumeHost('three-alpha', options))
    const ask = this.first.appliance.monitor.bind(this.first.appliance)
    const file = { driver: 'file', filename: await this.dataDisk('alpha'), discard: 'unmap' }
    await ask('blockdev-add', { driver: 'raw', 'node-name': 'data', file })
    // The only other socket is for the network adapter.
    await ask('device_add', {
      driver: 'usb-storage',
      id: 'data-disk',
      bus: 'usb.0',
      drive: 'data',
      serial: DATA_SERIAL,
    })
    await plugAdapter(this.first, 'segment', '52:54:00:00:00:31')
    await this.connectSegment()
    // Until it ignored its own frames, its switch may have learned that the gateway is on the segment.
    await until('the first host responds', () => this.logIn().then(() => true), soon)
  }

  private async startClock(since?: number): Promise<void> {
    if (this.slowdown !== undefined) this.clock = await SlowClock.ifEmulated(this.slowdown, since)
  }

  /** The segment joins the uplink, so that the bridge is the switch that all are plugged into. */
  private async connectSegment(): Promise<void> {
    const card = 'card=$(basename "$(dirname "$(grep -l 52:54:00:00:00:31 /sys/class/net/*/address)")")'
    const { code, output } = await this.first.sh(
      `${card} && ip link set "$card" up && ovs-vsctl --timeout=30 --may-exist add-port br-uplink "$card"`,
    )
    if (code !== 0) throw new Error(output)
    await ignoreOwnFrames('three-alpha', '52:54:00:00:00:31', { passedOn: OWN_NETWORK })
  }

  /** Connects the hosts to the segment again when they restart by themselves, the first one last. */
  async followRestarts(): Promise<void> {
    const followed = [BRAVO, CHARLIE].map(async ({ name, mac }) => {
      const afterConsole = (await this.machineOf({ name } as Other).console()).length
      await ignoreOwnFrames(`three-${name}`, mac, { afterConsole, deadlineMs: 4 * BUSY_MS })
    })
    const before = (await this.first.console()).length
    await Promise.all(followed)
    const hasRestarted = async () => {
      const shown = (await this.first.console()).slice(before)
      return shown.includes('Press Enter for the menu', shown.indexOf(FIRMWARE)) && shown.includes(FIRMWARE)
    }
    await until('the first host has restarted', hasRestarted, { deadlineMs: 3 * BUSY_MS, everyMs: 2_000 })
    await until('it is connected to the others', () => this.connectSegment().then(() => true), soon)
    await until('it responds', () => this.logIn().then(() => true), soon)
  }

  private async logIn(): Promise<void> {
    this.client = await ApiClient.connect(this.first.url, this.first.fingerprint)
    await this.api.login(PASSWORD)
  }

  /** Continues with the machines that an earlier run left, if there are any. */
  private async attach(): Promise<boolean> {
    this.machine = await Machine.attach('three-alpha')
    if (this.machine === undefined) return false
    this.disks = inRepo('build/machines/three-disks')
    const { port, since } = JSON.parse(await readFile(join(this.disks, 'segment.json'), 'utf8'))
    this.segment = port
    await this.startClock(since)
    for (const { name } of [BRAVO, CHARLIE]) {
      const other = await Machine.attach(`three-${name}`)
      if (other === undefined) continue
      this.others.set(name, other)
      this.ports[name] = Number(new URL(other.url).port)
    }
    await this.logIn()
    return true
  }

  private readonly dataDisk = (name: string) => blankDisk(this.disks, DATA_MIB, `${name}.raw`)

  async end({ hasFailed }: { hasFailed: boolean }): Promise<void> {
    for (const machine of [this.machine, ...this.others.values()]) {
      if (hasFailed) await machine?.saveArtifacts().catch(() => {})
      if (!KEEP) await machine?.off()
    }
  }

  machineOf({ name }: Other): Machine {
    return this.others.get(name) ?? expect.fail(`${name} did not start`)
  }

  /** Boots one for the first time, or again with its disks. */
  async boot({ name, mac }: Other): Promise<Machine> {
    const before = this.others.get(name)
    const file = before === undefined ? await this.dataDisk(name) : `${this.disks}/${name}.raw`
    const starting = (this.clock ?? Machine).boot(`three-${name}`, {
      ...{ httpsPort: this.ports[name], segment: { shared: this.segment, mac } },
      ...{ memoryMiB: MEMORY_MIB, cpus: CPUS_BESIDE },
      extraArgs: [
        ...['-blockdev', `driver=raw,node-name=data,file.driver=file,file.discard=unmap,file.filename=${file}`],
        ...['-device', 'virtio-scsi-pci,id=data-bus'],
        ...['-device', `scsi-hd,bus=data-bus.0,drive=data,serial=${DATA_SERIAL}`],
      ],
      ...(before && { disk: before.disk }),
    })
    const [machine] = await Promise.all([starting, ignoreOwnFrames(`three-${name}`, mac)])
    this.others.set(name, machine)
    return machine
  }

  /** Has the port for a host's page lead to its new address. */
  async leadTo({ name }: Other, address: string): Promise<void> {
    const port = `tcp:127.0.0.1:${this.ports[name]}`
    for (const line of [`hostfwd_remove uplink ${port}`, `hostfwd_add uplink ${port}-${address}:443`])
      await this.first.appliance.monitor('human-monitor-command', { 'command-line': line })
  }

  /** Reboots one from the page of the first. */
  async reboot(other: Other): Promise<void> {
    const { name, mac } = other
    const afterConsole = (await this.machineOf(other).console()).length
    const host = (await this.list<Host>('hosts')).find(each => each.name === name)
    await this.api.post(`/api/v1/hosts/${host?.id}/actions/reboot`, { confirmName: name })
    await ignoreOwnFrames(`three-${name}`, mac, { afterConsole })
    await this.allOnline()
  }

  /** Boots a new host, and adds it to the cluster of the first with the code on its console. */
  async bootAndJoin(other: Other): Promise<void> {
    const { setupCode } = await this.boot(other)
    await this.join(other, { state: 'new', code: setupCode })
    await this.rename(other)
  }

  /** Boots a new host, whose setup page joins the cluster of the first. */
  async bootAndSetUp(other: Other): Promise<void> {
    const { url, fingerprint, setupCode } = await this.boot(other)
    const { code } = await this.api.post<JoinCode>('/api/v1/cluster/code')
    const page = await ApiClient.connect(url, fingerprint)
    const body = { setupCode, address: '10.0.2.15', code }
    const { status, bytes } = await page.call('POST', '/api/v1/setup/actions/join', { body, timeoutMs: BUSY_MS })
    expect(status, bytes.toString()).toBe(200)
    await this.rename(other)
  }

  /** Gives the newest host its name, as an operator does after it has joined. */
  private async rename(other: Other): Promise<void> {
    const host = (await this.list<Host>('hosts')).find(({ name }) => ![HOST_NAME, BRAVO.name].includes(name))
    const path = `/api/v1/hosts/${host?.id}`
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

  /** Adds a host that was found on the network. Tells what took how long. */
  async join(other: Other, { state, code }: { state: FoundHost['state']; code: string }): Promise<void> {
    const { api } = this
    const times: string[] = []
    let since = performance.now()
    const note = (what: string) => {
      times.push(`${what} ${Math.round((performance.now() - since) / 1000)} s`)
      since = performance.now()
    }
    const find = async () => {
      const { items } = await api.get<{ items: FoundHost[] }>('/api/v1/cluster/found')
      return items.find(({ address }) => address === other.address)
    }
    const found = await until('it is found', find, soon)
    expect(found).toMatchObject({ state, model: expect.stringContaining('QEMU') })
    note('found')
    const access = { address: found.address, code }
    const { log } = await taskDone(api, await api.post('/api/v1/cluster/members', access), BUSY_MS)
    note('joined')
    const isOnline = async () =>
      (await this.cluster()).members.some(({ id, status }) => id === found.id && status === 'online')
    await until('it is online', isOnline, soon)
    note('online')
    const steps = log.map(({ at, message }) => `  ${at.slice(11, 19)} ${message}`)
    console.log([`${other.name}: ${times.join(', ')}`, ...steps].join('\n'))
  }

  /** Waits for a task that takes minutes. Each request costs the first host time that the task needs. */
  async longTaskDone(accepted: { taskId: string }, deadlineMs: number): Promise<Task> {
    const hasEnded = async () => (await this.api.get<Task>(`/api/v1/tasks/${accepted.taskId}`)).endedAt !== null
    await until(`task ${accepted.taskId} ends`, hasEnded, { deadlineMs, everyMs: 5_000 })
    return await taskDone(this.api, accepted)
  }

  /** Waits for all hosts: with one emulated processor, a host does not respond while a guest starts on it. */
  async allOnline(): Promise<void> {
    const isOnline = (status: string) => status === 'online'
    await until('all hosts are online', async () => Object.values(await this.statuses()).every(isOnline), soon)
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
}
