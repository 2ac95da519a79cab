import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sharedSegment } from '../../image/qemu/arguments.ts'
import { NfsServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, liftMemoryLimit } from './context.ts'
import { watchedMachines } from './denials.ts'
import { blankDisk } from './disks.ts'
import { BOOT_MS, CPUS_BESIDE, EmulatedMachine, type ResumeOptions } from './emulated-machine.ts'
import { freePorts, machineDirectory, pathOfMachine } from './machine.ts'
import { plugAdapter, resumeHost, setUp, TO_BE_SAVED } from './saved-host.ts'
import { SlowClock } from './slow-clock.ts'
import { KEEP } from './suite.ts'
import { BRAVO, BUSY_MS, CHARLIE, DATA_SERIAL, type NfsExport, type Other, soon, ThreeHosts } from './three-hosts.ts'

const MEMORY_MIB = 3072
const DATA_MIB = 4096

/** On the console at the beginning of each boot. */
const FIRMWARE = 'BdsDxe: starting'

/** `before` is the length of its console's text before the restart. */
async function untilRestarted(machine: EmulatedMachine, before: number, deadlineMs: number): Promise<void> {
  const hasRestarted = async () => {
    const shown = (await machine.console()).slice(before)
    return shown.includes(FIRMWARE) && shown.includes('Press Enter for the menu', shown.lastIndexOf(FIRMWARE))
  }
  await until('the host has restarted', hasRestarted, { deadlineMs, everyMs: 2_000 })
}

/** In place of `resumeHost`, whose host runs the image under test. */
async function hostFrom(
  image: string,
  name: string,
  options: ResumeOptions,
  clock?: SlowClock,
): Promise<EmulatedMachine> {
  const extraArgs = [...TO_BE_SAVED.extraArgs, ...(options.extraArgs ?? [])]
  const machine = await (clock ?? EmulatedMachine).boot(name, { ...options, image, extraArgs })
  await setUp(machine)
  return machine
}

/** Emulated hosts, each with a blank disk. */
export class EmulatedHosts extends ThreeHosts<EmulatedMachine> {
  private segment = 0
  private readonly ports = { bravo: 0, charlie: 0, delta: 0, echo: 0 }
  private disks = ''
  private image: string | undefined
  private readonly slowdown: number | undefined
  private clock: SlowClock | undefined

  /** Without KVM, the clocks of the hosts run `slowdown` times slower. */
  constructor(slowdown?: number) {
    super()
    this.slowdown = slowdown
  }

  /** With `image`, the hosts boot that one in place of the image under test. */
  async start(image?: string): Promise<void> {
    this.image = image
    if (KEEP && (await this.attach())) return
    await this.startClock()
    const [[shared, bravo], [charlie]] = [await freePorts(), await freePorts()]
    this.segment = shared
    Object.assign(this.ports, { bravo, charlie })
    this.disks = await machineDirectory('three-disks')
    await writeFile(join(this.disks, 'segment.json'), JSON.stringify({ port: shared, since: this.clock?.since }))
    const forwards = [BRAVO, CHARLIE].map(({ name, address }) => ({ port: this.ports[name], to: 443, address }))
    const options = { forwards, extraArgs: sharedSegment('segment', shared, [BRAVO.mac, CHARLIE.mac]) }
    if (image !== undefined) this.machine = await hostFrom(image, 'three-alpha', options, this.clock)
    else this.machine = await (this.clock?.newHost('three-alpha', options) ?? resumeHost('three-alpha', options))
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
    await until('the first host responds', () => this.logIn().then(() => true), soon)
    if (image === undefined) await liftMemoryLimit(this.api)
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
  }

  /** Waits while the hosts restart by themselves, the first one last, and connects that to the segment again. */
  async followRestarts(): Promise<void> {
    const followed = [...this.others.values()].map(
      async machine => await untilRestarted(machine, (await machine.console()).length, 4 * BUSY_MS),
    )
    const before = (await this.first.console()).length
    await Promise.all(followed)
    await this.followFirst(before)
  }

  /** Reboots the first host, and with it the switch of the others. */
  async rebootFirst(): Promise<void> {
    const before = (await this.first.console()).length
    await this.api.post(`/api/v1/hosts/${(await this.cluster()).hostId}/actions/reboot`, { confirmName: HOST_NAME })
    await this.followFirst(before)
  }

  private async followFirst(before: number): Promise<void> {
    await untilRestarted(this.first, before, 3 * BUSY_MS)
    await until('it is connected to the others', () => this.connectSegment().then(() => true), soon)
    await until('it responds', () => this.logIn().then(() => true), soon)
  }

  /** Continues with the machines that an earlier run left, if there are any. */
  private async attach(): Promise<boolean> {
    this.machine = await EmulatedMachine.attach('three-alpha')
    if (this.machine === undefined) return false
    this.disks = pathOfMachine('three-disks')
    const { port, since } = JSON.parse(await readFile(join(this.disks, 'segment.json'), 'utf8'))
    this.segment = port
    await this.startClock(since)
    for (const { name } of [BRAVO, CHARLIE]) {
      const other = await EmulatedMachine.attach(`three-${name}`)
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

  async boot({ name, mac }: Other): Promise<EmulatedMachine> {
    const before = this.others.get(name)
    const file = before === undefined ? await this.dataDisk(name) : `${this.disks}/${name}.raw`
    const machine = await (this.clock ?? EmulatedMachine).boot(`three-${name}`, {
      httpsPort: this.ports[name],
      segment: { shared: this.segment, mac },
      memoryMiB: MEMORY_MIB,
      cpus: CPUS_BESIDE,
      extraArgs: [
        ...['-blockdev', `driver=raw,node-name=data,file.driver=file,file.discard=unmap,file.filename=${file}`],
        ...['-device', 'virtio-scsi-pci,id=data-bus'],
        ...['-device', `scsi-hd,bus=data-bus.0,drive=data,serial=${DATA_SERIAL}`],
      ],
      ...(this.image !== undefined && { image: this.image }),
      ...(before && { disk: before.disk }),
    })
    this.others.set(name, machine)
    watchedMachines.add(machine)
    return machine
  }

  async leadTo({ name }: Other, address: string): Promise<void> {
    const port = `tcp:127.0.0.1:${this.ports[name]}`
    for (const line of [`hostfwd_remove uplink ${port}`, `hostfwd_add uplink ${port}-${address}:443`])
      await this.first.appliance.monitor('human-monitor-command', { 'command-line': line })
  }

  async reboot(other: Other): Promise<void> {
    const afterConsole = (await this.machineOf(other).console()).length
    await this.requestReboot(other)
    await untilRestarted(this.machineOf(other), afterConsole, BOOT_MS)
    await this.allOnline()
  }

  async startNfs(name: string): Promise<NfsExport> {
    const [port] = await freePorts()
    const server = await NfsServer.start(await machineDirectory(name), port)
    return { source: { type: 'nfs', server: `10.0.2.2:${port}`, path: '/vms' }, stop: () => server.stop() }
  }
}
