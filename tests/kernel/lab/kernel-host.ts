import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { LAB } from '../../../image/containers/host.ts'
import { QUICK_LAYERS } from '../../../image/containers/root.ts'
import { DebugShell } from '../../../image/qemu/debug-shell.ts'
import { consoleFacts } from '../../../image/qemu/serial.ts'
import { ApiClient } from '../../lib/api.ts'
import { saveArtifact } from '../../lib/artifacts.ts'
import { until } from '../../lib/wait.ts'
import { watchedMachines } from '../../system/denials.ts'
import type { Machine, ShellAnswer } from '../../system/machine.ts'
import { kernelProgram, pinnedBootFiles } from './boot-files.ts'
import { CLOCK_LIBRARY, SCRIPTS } from './stand-ins.ts'

const BOOT_MS = 600_000
const MEMORY_MIB = 3072
const [SHELL_FD, SPARE_SHELL_FD] = [3, 4]
const POWERED_OFF = /reboot: (Power down|Power off not available|System halted)[^\n]*\s*$/

const ip = (line: string) => void execFileSync('ip', line.split(' '))

/**
 * The image on User Mode Linux, in a lab. Its second and third interface, vec1 and vec2, are on the storage switch if
 * the test has added that before.
 */
export class KernelHost implements Machine {
  readonly accelerator = 'UML'
  readonly name: string
  address: string
  fingerprint = ''
  setupCode = ''
  /** How often it was powered on, reboots and resets included. */
  boots = 0
  private readonly number: string
  private readonly directory: string
  private readonly files = pinnedBootFiles()
  private readonly shell: DebugShell
  /** The file of each data disk by its serial number, without a directory. */
  private readonly disks = new Map<string, string>()
  private kernel: ChildProcess | undefined
  private output = ''

  /** A host with empty disks, which is off. `address` is one that the lab's DHCP server has for hosts. */
  constructor(name: string, address: string) {
    this.name = name
    this.address = address
    this.number = address.split('.')[3] ?? ''
    this.directory = join(LAB, 'hosts', name)
    for (const each of ['disks', 'sizes', 'pulled', 'units']) mkdirSync(this.own(each), { recursive: true })
    writeFileSync(this.own('product_uuid'), randomUUID())
    writeFileSync(this.own('number'), this.number)
    copyFileSync(this.files.uki, this.own('limiquantix.efi'))
    this.useLayers(QUICK_LAYERS)
    this.shell = new DebugShell(this.offerShell('shell.sock', SHELL_FD))
    this.offerShell('spare-shell.sock', SPARE_SHELL_FD)
  }

  private readonly own = (path: string) => join(this.directory, 'own', path)

  /** From the next boot on, `usr` of these directories lies over that of the image, the first one on top. */
  useLayers(layers: readonly string[]): void {
    rmSync(this.own('layers'), { recursive: true, force: true })
    mkdirSync(this.own('layers'))
    // Copies, because another run may replace them.
    for (const [index, layer] of layers.entries())
      execFileSync('cp', ['--archive', join(layer, 'usr'), this.own(`layers/${index}`)])
    for (const [path, text] of Object.entries(SCRIPTS)) {
      const file = this.own(`layers/0/${path.replace('usr/', '')}`)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, text, { mode: 0o755 })
    }
    copyFileSync(this.files.clock, this.own(`layers/0/${CLOCK_LIBRARY}`))
  }

  /** From the next boot on, all its guests together get this share of its processor. */
  limitGuests(percent: number): void {
    mkdirSync(this.own('units/machine.slice.d'), { recursive: true })
    writeFileSync(this.own('units/machine.slice.d/lab.conf'), `[Slice]\nCPUQuota=${percent}%\n`)
  }

  /** Returns the path of the socket. */
  private offerShell(name: string, descriptor: number): string {
    const path = join(this.directory, name)
    createServer(client => this.connectShell(client, descriptor))
      .listen(path)
      .unref()
    return path
  }

  private connectShell(client: Socket, descriptor: number): void {
    const port = this.kernel?.stdio[descriptor] as Socket | undefined
    if (port === undefined) return void client.destroy(new Error(`${this.name} is off`))
    const forward = (chunk: Buffer) => client.write(chunk)
    port.on('data', forward)
    client.on('data', chunk => port.write(chunk)).on('error', () => {})
    client.on('close', () => port.off('data', forward))
  }

  get url(): string {
    return `https://${this.address}`
  }

  get plainUrl(): string {
    return `http://${this.address}`
  }

  private networkArguments(): string[] {
    const cables = [['lan', 'lan', '02', 1500] as const]
    const spare = existsSync('/sys/class/net/san') ? [1, 2].map(n => [`san${n}`, 'san', `1${n}`, 9000] as const) : []
    return [...cables, ...spare].map(([name, bridge, mac, mtu], index) => {
      const tap = `${name}-${this.number}`
      if (!existsSync(`/sys/class/net/${tap}`)) {
        ip(`tuntap add ${tap} mode tap vnet_hdr`)
        ip(`link set ${tap} addrgenmode none mtu ${mtu} master ${bridge} up`)
      }
      return `vec${index}:transport=tap,ifname=${tap},gro=1,mtu=${mtu},mac=52:54:00:00:${mac}:${this.number}`
    })
  }

  /** Does nothing to a host that has power. */
  powerOn(): void {
    if (this.kernel !== undefined) return
    const lane = Number(process.env.TEST_LANE ?? 0)
    // Its kernel and its processes wake each other for each system call, which is much slower across CPUs.
    const cpu = String((lane + Number(this.number)) % availableParallelism())
    const machine = [
      ...[`mem=${MEMORY_MIB}M`, 'seccomp=on', 'noreboot', `uml_dir=${this.directory}`, `hostfs=${this.own('')}`],
      ...[`initrd=${this.files.initrd}`, `ubd0=${join(this.directory, 'disk.cow')},${this.files.disk}`],
      // Otherwise it would name its first disk.
      'root=/dev/mapper/root',
      // Its rings corrupt the page tables of User Mode Linux. Node.js does without.
      'sysctl.kernel.io_uring_disabled=2',
      // The kernel that we ship does not ask for them, and the NFS server of the tests responds with an error.
      'nfsv4.directory_delegations=0',
      ...['con=null', 'ssl=null', 'ssl0=null,fd:1', `ssl1=fd:${SHELL_FD}`, `ssl2=fd:${SPARE_SHELL_FD}`],
      'systemd.debug_shell=ttyS1',
      ...this.networkArguments(),
      ...readFileSync(this.files.commandLine, 'utf8').split(' '),
    ]
    const kernel = spawn('taskset', ['--cpu-list', cpu, kernelProgram(), ...machine], {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe'],
      env: { PATH: process.env.PATH, TMPDIR: this.directory },
      // It ends by signalling its process group.
      detached: true,
    })
    for (const stream of [kernel.stdout, kernel.stderr])
      stream?.on('data', chunk => {
        this.output += String(chunk).replaceAll('\r', '')
      })
    for (const port of kernel.stdio.slice(SHELL_FD)) (port as Socket).on('error', () => {}).resume()
    kernel.on('close', (_code, signal) => {
      this.kernel = undefined
      if (signal === null && !POWERED_OFF.test(this.output.slice(-500))) this.powerOn()
    })
    this.kernel = kernel
    this.boots += 1
  }

  /** Powers it on, and waits until it is healthy. */
  async boot(): Promise<this> {
    this.powerOn()
    await this.started()
    return this
  }

  async started(): Promise<void> {
    const isUp = async () => {
      const api = await ApiClient.connect(this.url)
      if ((await api.call('GET', '/healthz', { timeoutMs: 10_000 })).status !== 200) return false
      const { fingerprint, setupCode = '' } = consoleFacts((await this.sh('cat /run/limiquantix/console.txt')).output)
      this.fingerprint ||= fingerprint ?? ''
      this.setupCode ||= setupCode
      return fingerprint !== undefined
    }
    await until(`${this.name} is healthy`, isUp, { deadlineMs: BOOT_MS, everyMs: 1_000 }).catch(async error => {
      await this.saveArtifacts()
      throw error
    })
  }

  /** What its kernel and its systemd have printed, in all boots. */
  async console(): Promise<string> {
    return this.output
  }

  async sh(command: string, deadlineMs = 60_000): Promise<ShellAnswer> {
    const { code, stdout } = await this.shell.run(command, deadlineMs)
    watchedMachines.add(this)
    return { code, output: stdout }
  }

  /** The host does not notice it, as when a switch fails behind the one that it is connected to. */
  async setLink(up: boolean, network: 'lan' | 'san' = 'lan'): Promise<void> {
    for (const cable of network === 'lan' ? ['lan'] : ['san1', 'san2'])
      ip(`link set ${cable}-${this.number} ${up ? `master ${network}` : 'nomaster'}`)
  }

  /** The content of a data disk, whether it is plugged in or not. */
  fileOf(serial: string): string {
    const name = this.disks.get(serial) ?? serial
    return this.own(existsSync(this.own(`disks/${name}`)) ? `disks/${name}` : `pulled/${name}`)
  }

  /** Plugs in a blank SCSI disk, or one that was pulled. With a size, a known disk is enlarged. */
  async plugDisk(serial: string, sizeMiB?: number): Promise<void> {
    const name = this.disks.get(serial) ?? `${serial}.${this.disks.size}`
    this.disks.set(serial, name)
    if (sizeMiB !== undefined) {
      writeFileSync(this.fileOf(serial), '', { flag: 'a' })
      truncateSync(this.fileOf(serial), sizeMiB * 2 ** 20)
      writeFileSync(this.own(`sizes/${name}`), String(sizeMiB * 2 ** 20))
    }
    await this.moveDisk(serial, 'disks')
  }

  async pullDisk(serial: string): Promise<void> {
    await this.moveDisk(serial, 'pulled')
  }

  private async moveDisk(serial: string, to: 'disks' | 'pulled'): Promise<void> {
    renameSync(this.fileOf(serial), this.own(`${to}/${this.disks.get(serial)}`))
    if (this.kernel === undefined) return
    const { code, output } = await this.sh('sh /run/lab-disks && udevadm settle')
    if (code !== 0) throw new Error(`the disks of ${this.name} cannot be changed: ${output}`)
  }

  async pressPowerButton(): Promise<void> {
    await this.sh('systemctl --no-block poweroff')
  }

  async isRunning(): Promise<boolean> {
    return this.kernel !== undefined
  }

  /** Cuts its power: whatever its kernel has not written is lost. */
  async off(): Promise<void> {
    const { kernel } = this
    watchedMachines.delete(this)
    if (kernel?.pid === undefined) return
    const ended = once(kernel, 'close')
    process.kill(-kernel.pid, 'SIGKILL')
    await ended
  }

  async saveArtifacts(): Promise<void> {
    saveArtifact(`${this.name}-serial.log`, this.output)
    if (this.kernel === undefined) return
    await this.sh('journalctl --no-pager --output=short-precise >/run/lab/journal && sync /run/lab/journal').then(
      () => saveArtifact(`${this.name}-journal.log`, readFileSync(this.own('journal'))),
      () => {},
    )
  }
}

/** For stages that need its disks. */
export function kernelHost(machine: Machine): KernelHost {
  if (machine instanceof KernelHost) return machine
  throw new Error('this stage needs a host on User Mode Linux')
}
